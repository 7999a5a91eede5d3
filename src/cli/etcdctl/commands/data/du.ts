// `du`: measures the space that the keys of a cluster use.

import { Progress } from '../../../command/progress.js';
import { printUsage, usageQueryOf } from '../../../keys/usage-report.js';
import type { Invocation } from '../../invocation.js';
import { measure } from '../../key-usage.js';
import { remoteOf } from '../remotes.js';
import { requireTextOrJson } from '../text-output.js';

export async function du(call: Invocation): Promise<void> {
  const query = usageQueryOf(call.byteOperands, call.flags);
  await requireTextOrJson(call);
  const client = await call.connect(undefined);
  const progress = new Progress('scanning keys');
  progress.tick();
  const report = await measure(call, client, remoteOf(call, 'du', client).range, query).finally(
    () => progress.end(),
  );
  printUsage(call, report);
}
