// Everything that etcd 3.7.3 has, one item a line: inventory.txt.
//
// The real programs have told it themselves (their help, their pages, their Go module), and a test
// asks them again and compares: test/interop/etcd/compatibility.test.ts.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../differential/root.js';

/** 'client', 'metrics' and 'peer' are paths of plain HTTP on these ports. */
const KINDS = [
  'method',
  'route',
  'client',
  'metrics',
  'peer',
  'flag',
  'gate',
  'family',
  'program',
  'etcdctl',
  'etcdutl',
] as const;
export type Kind = (typeof KINDS)[number];

export interface Item {
  readonly kind: Kind;
  /** Of a command `member add`, of its flag `member add --learner`. */
  readonly name: string;
}

export const INVENTORY_PATH = join(ROOT, 'tools', 'compatibility', 'inventory.txt');

export function readInventory(): readonly Item[] {
  const lines = readFileSync(INVENTORY_PATH, 'utf8').split('\n');
  return lines.flatMap((line) => {
    const kind = KINDS.find((one) => line.startsWith(`${one} `));
    return kind === undefined ? [] : [{ kind, name: line.slice(kind.length + 1) }];
  });
}

export function inventoryText(items: readonly Item[]): string {
  const lines = KINDS.flatMap((kind) => {
    const names = new Set(items.filter((item) => item.kind === kind).map(({ name }) => name));
    return [...names].sort().map((name) => `${kind} ${name}\n`);
  });
  return lines.join('');
}
