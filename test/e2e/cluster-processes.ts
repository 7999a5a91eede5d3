// Several members as processes that found one cluster, of any mix of binaries: what tests of a
// whole cluster start, write to, kill and compare.

import assert from 'node:assert/strict';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import {
  decodeHashKVResponse,
  decodeStatusResponse,
  encodeHashKVRequest,
  encodeStatusRequest,
  newHashKVRequest,
  newStatusRequest,
  type StatusResponse,
} from '../../src/wire/gen/etcdserverpb.js';
import { temporaryFolder } from '../interop/folders.js';
import { GrpcConnection } from './grpc-call.js';
import { freePort, MemberProcess } from './member-process.js';

export interface ClusterOptions {
  /** One server binary for each member. */
  readonly binaries: readonly string[];
  readonly flags?: readonly string[];
  /** One address for each member; by default all are at 127.0.0.1. */
  readonly hosts?: readonly string[];
  /** How members speak to each other; `https` needs flags with certificates. */
  readonly peerScheme?: 'http' | 'https';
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
  { binaries, flags = [], hosts = [], peerScheme = 'http' }: ClusterOptions,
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
    members.push(new MemberProcess({ binary, ...place, ...cluster, flags }));
  }
  return new ClusterProcesses(members);
}

export class ClusterProcesses {
  readonly members: readonly MemberProcess[];

  constructor(members: readonly MemberProcess[]) {
    this.members = members;
  }

  async start(): Promise<void> {
    for (const member of this.members) member.spawn();
    await Promise.all(this.members.map((member) => member.untilServing()));
  }

  async kill9(): Promise<void> {
    await Promise.all(this.members.map((member) => member.kill9()));
  }

  member(at: number): MemberProcess {
    return this.members[at] ?? assert.fail(`no member ${at}`);
  }

  /** Who leads, as the members that run see it; they must agree. */
  async leader(): Promise<MemberProcess> {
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
