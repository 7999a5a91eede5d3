// Output rules of the etcd-ts commands that print either text or JSON.

import { ExitCode, Failure } from '../../command/failure.js';
import { plainOrQuoted } from '../../command/go-text.js';
import type { Invocation } from '../invocation.js';

export async function requireTextOrJson(call: Invocation): Promise<void> {
  await call.prepare(undefined);
  if (call.format === 'simple' || call.format === 'json') return;
  throw new Failure(
    ExitCode.badFeature,
    `${call.format} not supported as output format; use simple or json`,
  );
}

/** One line of text: bytes that are not plain text are quoted as in Go. */
export function textOf(call: Invocation, bytes: Uint8Array): string {
  const buffer = Buffer.from(bytes);
  if (call.flags.boolean('hex')) return buffer.toString('hex').replace(/../g, '\\x$&');
  return plainOrQuoted(buffer);
}
