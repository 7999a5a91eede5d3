// What became of each item of etcd here, asked from the code: methods and routes that are
// registered, the table of options, the families of metrics, the commands of both programs.
//
// Written down is only what can never be here, and why.

import { GATEWAY_METHODS } from '../../src/api/gateway/gateway.js';
import type { AnyRow } from '../../src/cli/command/command-row.js';
import { ROOT as ETCDCTL } from '../../src/cli/etcdctl/commands/commands.js';
import { ROOT as ETCDUTL } from '../../src/cli/etcdutl/commands.js';
import { USAGE } from '../../src/cli/etcd/usage.js';
import { GATES } from '../../src/config/feature-gates.js';
import { OPTIONS } from '../../src/config/options.js';
import { declaredMember } from './declared-member.js';
import { type Difference, Differences } from './differences.js';
import { type Item, type Kind, readInventory } from './inventory.js';

export type State = 'served' | 'not yet' | 'impossible';

export interface Judged extends Item {
  readonly state: State;
  /** Where a served one answers otherwise on purpose. */
  readonly differences: readonly Difference[];
  /** Of what is impossible: the name or pattern that it goes by, and the reason. */
  readonly reason: Reason | undefined;
}

/** `*` stands for any end of a name. */
export type Reason = readonly [pattern: string, why: string];

const GO_LIBRARY = 'Provided by a Go library. Use `--log-level=debug` instead.';

const GO_RUNTIME = 'Specific to the Go runtime. `profile` and `heap` are available, with symbols.';

const IMPOSSIBLE: Readonly<Partial<Record<Kind, readonly Reason[]>>> = {
  client: [
    ['/debug/requests', GO_LIBRARY],
    ['/debug/events', GO_LIBRARY],
    ['/debug/pprof/block', GO_RUNTIME],
    ['/debug/pprof/goroutine', GO_RUNTIME],
    ['/debug/pprof/mutex', GO_RUNTIME],
    ['/debug/pprof/symbol', GO_RUNTIME],
    ['/debug/pprof/threadcreate', GO_RUNTIME],
    ['/debug/pprof/trace', GO_RUNTIME],
  ],
  flag: [['memory-mlock', 'Node.js cannot lock memory. Use `MemorySwapMax=0` in systemd.']],
};

export function judgeAll(): readonly Judged[] {
  const served = servedNames();
  const differences = new Differences();
  return readInventory().map((item) => {
    const reason = IMPOSSIBLE[item.kind]?.find(([pattern]) => fits(pattern, item.name));
    const isServed = served[item.kind].has(item.name);
    if (isServed && reason !== undefined)
      throw new Error(`${item.name} is implemented but listed as unsupported`);
    if (isServed) return { ...item, state: 'served', differences: differences.of(item), reason };
    const state = reason === undefined ? 'not yet' : 'impossible';
    return { ...item, state, differences: [], reason };
  });
}

/** What we have and etcd has not; families of metrics and paths stand on pages of their own. */
export function ownItems(): readonly Item[] {
  const known = new Set(readInventory().map(({ kind, name }) => `${kind} ${name}`));
  const served = servedNames();
  const kinds: readonly Kind[] = ['method', 'route', 'flag', 'gate', 'etcdctl', 'etcdutl'];
  const all = kinds.flatMap((kind) => [...served[kind]].map((name) => ({ kind, name })));
  return all.filter(({ kind, name }) => !known.has(`${kind} ${name}`));
}

function fits(pattern: string, name: string): boolean {
  return pattern.endsWith('*') ? name.startsWith(pattern.slice(0, -1)) : name === pattern;
}

export function servedNames(): Readonly<Record<Kind, ReadonlySet<string>>> {
  const { methods, paths, families } = declaredMember();
  const programs = [...USAGE.matchAll(/^ {2}etcd ([a-z][\w-]*)$/gm)].map(([, name = '']) => name);
  return {
    method: new Set(methods),
    route: new Set(GATEWAY_METHODS.keys()),
    client: new Set(paths.client),
    metrics: new Set(paths.metrics),
    peer: new Set(paths.peer),
    flag: new Set(OPTIONS.filter((row) => !row.isUnsupported).map((row) => row.name)),
    gate: new Set(Object.keys(GATES)),
    family: new Set(families.map((family) => family.name)),
    program: new Set(programs),
    etcdctl: new Set(namesBelow(ETCDCTL, '')),
    etcdutl: new Set(namesBelow(ETCDUTL, '')),
  };
}

/** Commands and their flags; those that only group others are commands, too. */
export function namesBelow(row: AnyRow, path: string): string[] {
  const flags = [...(row.flags ?? []), ...(row.sharedFlags ?? [])];
  const commands = (row.commands ?? []).flatMap((one) => {
    const name = `${path} ${one.name}`.trim();
    return [name, ...namesBelow(one, name)];
  });
  return [...flags.map((flag) => `${path} --${flag.name}`.trim()), ...commands];
}
