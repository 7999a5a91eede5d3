// The bytes of command-line operands. Node replaces invalid UTF-8 in arguments with U+FFFD; Linux
// keeps the original bytes in /proc.

import { readFileSync } from 'node:fs';
import { bytesOf } from '../command/go-text.js';

/** One character per byte. `operands` must be in command-line order. */
export function argumentBytes(operands: readonly string[]): string[] {
  const raw = operands.some((operand) => operand.includes('\ufffd')) ? rawArguments() : [];
  return operands.map((operand) => {
    const at = raw.findIndex((bytes) => Buffer.from(bytes, 'latin1').toString() === operand);
    return raw.splice(0, at + 1).at(-1) ?? bytesOf(operand);
  });
}

function rawArguments(): string[] {
  try {
    return readFileSync('/proc/self/cmdline', 'latin1').split('\0');
  } catch {
    return [];
  }
}
