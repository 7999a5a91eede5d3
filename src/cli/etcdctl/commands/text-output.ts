// The format check of etcdctl's added commands, which print either text or JSON.

import { requireFormat } from '../../keys/key-text.js';
import type { Invocation } from '../invocation.js';

export { textOf } from '../../keys/key-text.js';

export async function requireTextOrJson(call: Invocation): Promise<void> {
  await call.prepare(undefined);
  requireFormat(call.flags, ['simple', 'json']);
}
