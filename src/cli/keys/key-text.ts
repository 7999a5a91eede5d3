// Output rules of the etcd-ts commands that print lines of text or JSON.

import { hexText } from '../../base/quote.js';
import { ExitCode, Failure } from '../command/failure.js';
import type { FlagValues } from '../command/flag-set.js';
import { plainOrQuoted } from '../command/go-text.js';
import type { KeyCall } from './key-call.js';

export function requireFormat(flags: FlagValues, formats: readonly string[]): void {
  const format = flags.text('write-out');
  if (formats.includes(format)) return;
  const choices = `${formats.slice(0, -1).join(', ')} or ${formats.at(-1)}`;
  throw new Failure(
    ExitCode.badFeature,
    `${format} not supported as output format; use ${choices}`,
  );
}

/** One line of text: bytes that are not plain text are quoted as in Go. */
export function textOf(call: KeyCall, bytes: Uint8Array): string {
  return call.flags.boolean('hex') ? hexText(bytes) : plainOrQuoted(bytes);
}
