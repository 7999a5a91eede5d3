// A fresh cluster for one fault, and the faults of its disks.

import assert from 'node:assert/strict';
import { mkdirSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { type ClusterProcesses, foundersIn } from '../../test/harness/cluster-processes.js';
import { delayCalls } from '../../test/harness/disks/disk-fault.js';
import type { MemberProcess } from '../../test/harness/member-process.js';
import { PeerProxies } from '../../test/harness/protocols/peer-proxies.js';
import type { SeveredNetwork } from '../../test/harness/protocols/severed-network.js';
import type { Figures, Marks } from '../load/figures-table.js';
import { Programs } from '../load/programs.js';
import type { ServerKind } from '../load/server-process.js';
import type { Machines } from './machines.js';

export interface Scenario {
  /** The marks of each row, which also select its figures. */
  readonly rows: Readonly<Record<string, Marks>>;
  /** It mostly waits, so both servers can run at the same time. */
  readonly isSideBySide?: boolean;
  /** Builds or downloads its programs. */
  prepare?(): unknown;
  /** Returns the figures in the order of the rows. */
  run(options: StageOptions, machines: Machines): Promise<Figures[]>;
}

export interface Stage {
  readonly kind: ServerKind;
  readonly cluster: ClusterProcesses;
  readonly leader: MemberProcess;
  readonly follower: MemberProcess;
  readonly proxies: PeerProxies;
  readonly programs: Programs;
}

export interface StageOptions {
  readonly kind: ServerKind;
  readonly folder: string;
  readonly size?: number;
  readonly hasProxies?: boolean;
  /** Flags of single members, by position. */
  readonly flagsOf?: (cluster: ClusterProcesses) => string[][];
  /** Gives each member a machine of its own. It is unplugged at the end. */
  readonly network?: SeveredNetwork;
}

export async function onStage<Result>(
  { kind, folder, size = 3, hasProxies, flagsOf, network }: StageOptions,
  run: (stage: Stage) => Promise<Result>,
): Promise<Result> {
  mkdirSync(folder, { recursive: true });
  const [binary, ...leadingArgs] = kind.command;
  const binaryOf = (at: number): string => network?.launcher(folder, at, binary) ?? binary;
  const binaries = Array.from({ length: size }, (_, at) => binaryOf(at));
  const cluster = await foundersIn(folder, { binaries, leadingArgs, hosts: network?.hosts });
  const proxies = new PeerProxies(cluster);
  const programs = new Programs(folder);
  programs.after(() => cluster.kill9());
  try {
    if (hasProxies) await proxies.open();
    await cluster.start(kind.flags, flagsOf?.(cluster));
    const leader = await cluster.leader();
    const [follower] = cluster.members.filter((member) => member !== leader);
    return await run({ kind, cluster, leader, follower, proxies, programs });
  } finally {
    await programs.stop();
    proxies.close();
    network?.unplug();
  }
}

export function slowDisk(stage: Stage, member: MemberProcess): Promise<void> {
  const database = join(member.dataDir, 'member', 'snap', 'db');
  return delaySyncs(stage, member, [database, ...walSegments(member)], 300);
}

export function hangWal(stage: Stage, member: MemberProcess): Promise<void> {
  return delaySyncs(stage, member, walSegments(member), 600_000);
}

function walSegments({ dataDir }: MemberProcess): string[] {
  const wal = join(dataDir, 'member', 'wal');
  return readdirSync(wal).flatMap((name) => (name.endsWith('.wal') ? [join(wal, name)] : []));
}

/** etcd-ts syncs its WAL with O_DSYNC writes, so for it writes are delayed too. */
function delaySyncs(
  { kind, programs }: Stage,
  { pid }: MemberProcess,
  paths: readonly string[],
  delayMs: number,
): Promise<void> {
  const calls = `fsync,fdatasync${kind.name === 'ours' ? ',pwrite64,pwritev' : ''}`;
  return delayCalls(programs, pid ?? assert.fail(), { calls, paths }, delayMs);
}
