// What record-operations.ts and operations.test.ts must agree on.

import assert from 'node:assert/strict';
import { closeSync, openSync, readFileSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import type { MemberOptions } from '../harness/member-process.js';

export const COLD_VALUE = 'cold-value';
export const DAMAGED_VALUE = 'bold-value';

/** Writes in place, because a member may have the file open. */
export function damageColdValue(path: string): void {
  const bytes = readFileSync(path);
  assert.ok(bytes.includes(COLD_VALUE), `${path} lacks the value to damage`);
  const file = openSync(path, 'r+');
  for (let at = bytes.indexOf(COLD_VALUE); at >= 0; at = bytes.indexOf(COLD_VALUE, at + 1))
    writeSync(file, DAMAGED_VALUE, at);
  closeSync(file);
}

/** Peer URLs are stored in the data, so they are Unix sockets relative to `folder`, not TCP ports. */
export function socketMembers(folder: string): Partial<MemberOptions>[] {
  const numbers = [1, 2, 3];
  const initialCluster = numbers.map((number) => `m${number}=unix://127.0.0.1:${number}`).join();
  return numbers.map((number) => ({
    name: `m${number}`,
    dataDir: join(folder, `m${number}`),
    cwd: folder,
    peerScheme: 'unix',
    peerPort: number,
    initialCluster,
  }));
}
