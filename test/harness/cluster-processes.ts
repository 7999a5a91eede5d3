// Several members as processes that found one cluster, of any mix of binaries: what tests of a
// whole cluster start, write to, kill and compare.

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { dirname, join } from 'node:path';
import type { TestContext } from 'node:test';
import { promisify } from 'node:util';
import { foundingMemberId } from '../../src/cluster/identity.js';
import {
  decodeHashKVResponse,
  decodeStatusResponse,
  encodeHashKVRequest,
  encodeStatusRequest,
  newHashKVRequest,
  newStatusRequest,
  type StatusResponse,
} from '../../src/wire/gen/etcdserverpb.js';
import { eventually } from './eventually.js';
import { temporaryFolder } from './folders.js';
import { findOracles, OUR_ETCD } from './oracles.js';
import { GrpcConnection } from './protocols/grpc-call.js';
import { freePort, type MemberOptions, MemberProcess } from './member-process.js';

const JOIN_TIMEOUT_MS = 120_000;
const LOG_SHOWN_CHARACTERS = 2000;

export interface ClusterOptions {
  /** One server binary for each member. */
  readonly binaries: readonly string[];
  readonly leadingArgs?: readonly string[];
  readonly flags?: readonly string[];
  /** One address for each member; by default all are at 127.0.0.1. */
  readonly hosts?: readonly string[];
  /** How members speak to each other; `https` needs flags with certificates. */
  readonly peerScheme?: 'http' | 'https';
  readonly patienceMs?: MemberOptions['patienceMs'];
}

/** Founds a cluster and waits until each member serves; killed with the test. */
export async function startCluster(
  t: TestContext,
  options: ClusterOptions,
): Promise<ClusterProcesses> {
  const cluster = await foundersIn(temporaryFolder(t, 'cluster'), options);
  t.after(() => cluster.kill9());
  await cluster.start();
  return cluster;
}

/** Members of a cluster that is not started yet, with their directories in `folder`. */
export async function foundersIn(
  folder: string,
  {
    binaries,
    leadingArgs,
    flags = [],
    hosts = [],
    peerScheme = 'http',
    patienceMs,
  }: ClusterOptions,
): Promise<ClusterProcesses> {
  const peerPorts: number[] = [];
  for (const _ of binaries) peerPorts.push(await freePort());
  const nameOf = (at: number): string => String.fromCharCode('a'.charCodeAt(0) + at);
  const hostOf = (at: number): string => hosts[at] ?? '127.0.0.1';
  const initialCluster = peerPorts
    .map((port, at) => `${nameOf(at)}=${peerScheme}://${hostOf(at)}:${port}`)
    .join();
  const members: MemberProcess[] = [];
  for (const [at, binary] of binaries.entries()) {
    const name = nameOf(at);
    const dataDir = join(folder, name);
    const place = { name, dataDir, host: hostOf(at), clientPort: await freePort() };
    const peerPort = peerPorts[at] ?? 0;
    const cluster = { peerScheme, peerPort, initialCluster };
    members.push(
      new MemberProcess({ binary, leadingArgs, ...place, ...cluster, flags, patienceMs }),
    );
  }
  return new ClusterProcesses(members);
}

/**
 * Three members that are not started yet, with one binary or several in rotation. The token makes
 * their IDs ascend by name, so that two clusters list their members alike.
 */
export async function threeMembersIn(
  folder: string,
  binary: string | readonly string[],
): Promise<ClusterProcesses> {
  const all = [binary].flat();
  const cluster = await foundersIn(folder, { binaries: [0, 1, 2].map((i) => all[i % all.length]) });
  const token = ascendingToken(cluster.members.map(({ peerUrl }) => peerUrl));
  for (const member of cluster.members) member.lastingFlags.push('--initial-cluster-token', token);
  return cluster;
}

export class ClusterProcesses {
  readonly members: MemberProcess[];

  constructor(members: readonly MemberProcess[]) {
    this.members = [...members];
  }

  /** `flags` also apply to restarts. `flagsOf` gives single members flags for this start, by position. */
  async start(flags: readonly string[] = [], flagsOf: readonly string[][] = []): Promise<void> {
    for (const [at, member] of this.members.entries()) {
      member.lastingFlags.push(...flags);
      member.spawn(flagsOf[at]);
    }
    await Promise.all(this.members.map((member) => member.untilServing()));
  }

  /** A member with the first one's binary, which is to be added to the cluster and then started. */
  async joining(name: string): Promise<MemberProcess> {
    const [clientPort, peerPort] = [await freePort(), await freePort()];
    const others = this.members.map((member) => `${member.name}=${member.peerUrl}`);
    const initialCluster = [...others, `${name}=http://127.0.0.1:${peerPort}`].join();
    const flags = ['--initial-cluster-state', 'existing'];
    return this.add(name, {
      binary: this.member(0).binary,
      clientPort,
      peerPort,
      initialCluster,
      flags,
    });
  }

  /** Starts an etcd-ts member with --join, and waits until it serves. */
  async join(name: string, flags: readonly string[]): Promise<MemberProcess> {
    const discovery = [`--join=${this.endpoints}`];
    const member = this.add(name, { binary: OUR_ETCD, discovery, flags });
    await member.choosePorts();
    member.spawn();
    await member.untilServing(JOIN_TIMEOUT_MS);
    return member;
  }

  private add(name: string, options: Omit<MemberOptions, 'dataDir'>): MemberProcess {
    const dataDir = join(dirname(this.member(0).dataDir), name);
    const member = new MemberProcess({ ...options, name, dataDir });
    this.members.push(member);
    return member;
  }

  /** Client URLs of those that run, as etcdctl takes them. */
  get endpoints(): string {
    const running = this.members.filter((member) => member.isRunning);
    if (running.length > 0) return running.map((member) => member.clientUrl).join();
    const logs = this.members.map((member) => member.logText.slice(-LOG_SHOWN_CHARACTERS));
    throw new Error(`no member runs any more\n${logs.join('\n')}`);
  }

  /** Makes this member the leader. */
  async lead(name: string): Promise<void> {
    const id = await this.idOf(name);
    await etcdctlAt(this.endpoints, 'move-leader', id);
  }

  /** As etcdctl takes it. The name is empty for one that has not started. */
  async idOf(name: string): Promise<string> {
    const list = await etcdctlAt(this.endpoints, 'member', 'list');
    const line = list.split('\n').find((one) => one.split(', ')[2] === name);
    return line?.split(',')[0] ?? 'none';
  }

  async kill9(): Promise<void> {
    await Promise.all(this.members.map((member) => member.kill9()));
  }

  member(at: number): MemberProcess {
    return this.members[at] ?? assert.fail(`no member ${at}`);
  }

  /** Waits until the running members agree on a leader. */
  leader(): Promise<MemberProcess> {
    return eventually(() => this.agreedLeader(), 20);
  }

  private async agreedLeader(): Promise<MemberProcess> {
    const running = this.members.filter((member) => member.isRunning);
    const statuses = await Promise.all(running.map(statusOf));
    const leaders = new Set(statuses.map((status) => status.leader));
    const at = statuses.findIndex(({ header, leader }) => header?.memberId === leader);
    assert.ok(leaders.size === 1 && at >= 0, `leaders ${[...leaders].join()}`);
    return running[at] ?? assert.fail('no leader');
  }

  /** The hash of each member at one revision, which all of them have reached. */
  async assertEqualHashes(): Promise<void> {
    const current = await hashOf(this.member(0), 0);
    // Who answers a linearizable read has applied what was there before it.
    for (const member of this.members) await member.untilServing();
    const hashes = await Promise.all(
      this.members.map((member) => hashOf(member, current.revision)),
    );
    for (const { hash } of hashes) {
      assert.equal(hash, current.hash, `hashes at revision ${current.revision}`);
    }
  }
}

export async function statusOf(member: MemberProcess): Promise<StatusResponse> {
  const request = encodeStatusRequest(newStatusRequest());
  return decodeStatusResponse(await ask(member, '/etcdserverpb.Maintenance/Status', request));
}

async function hashOf(
  member: MemberProcess,
  revision: number,
): Promise<{ readonly hash: number; readonly revision: number }> {
  const request = encodeHashKVRequest(newHashKVRequest({ revision }));
  const bytes = await ask(member, '/etcdserverpb.Maintenance/HashKV', request);
  const { hash, hashRevision } = decodeHashKVResponse(bytes);
  return { hash, revision: hashRevision };
}

async function ask(member: MemberProcess, path: string, request: Uint8Array): Promise<Uint8Array> {
  const connection = new GrpcConnection(member.clientUrl);
  try {
    const answer = await connection.unary(path, request);
    assert.equal(answer.code, 0, `${path} of ${member.name}: ${answer.message}`);
    return answer.messages[0] ?? assert.fail('an answer without a message');
  } finally {
    connection.close();
  }
}

/** What the real etcdctl prints; a failure of it is one of the test. */
export async function etcdctlAt(endpoints: string, ...args: readonly string[]): Promise<string> {
  const etcdctl = findOracles()?.etcdctl ?? '';
  const flags = ['--endpoints', endpoints, '--dial-timeout=30s', '--command-timeout=30s'];
  return (await promisify(execFile)(etcdctl, [...flags, ...args])).stdout;
}

function ascendingToken(peerUrls: readonly string[]): string {
  const sha1 = (bytes: Uint8Array): Uint8Array => createHash('sha1').update(bytes).digest();
  for (let attempt = 0; ; attempt++) {
    const token = `token-${attempt}`;
    const ids = peerUrls.map((url) => foundingMemberId(sha1, { peerUrls: [url], token }));
    if (ids.every((id, i) => i === 0 || id > (ids[i - 1] ?? 0n))) return token;
  }
}
