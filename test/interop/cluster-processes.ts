// Three members of one binary that have founded a cluster, and others that join it. Members are
// listed by id, and ids come from ports and token: the token is chosen so that they ascend by name,
// and two clusters list theirs alike.

import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { foundingMemberId } from '../../src/cluster/identity.js';
import { MemberProcess } from '../e2e/member-process.js';
import { findOracles, OUR_ETCD } from './oracles.js';

const NAMES = ['a', 'b', 'c'];
const JOIN_TIMEOUT_MS = 120_000;
const LOG_SHOWN_CHARACTERS = 2000;

export class ClusterProcesses {
  readonly members: MemberProcess[] = [];
  private readonly binaries: readonly string[];
  private readonly folder: string;

  /** `binaries`: one for all, or one for each member in turn. */
  constructor(binaries: string | readonly string[], folder: string) {
    this.binaries = typeof binaries === 'string' ? [binaries] : binaries;
    this.folder = folder;
  }

  /** `flagsOf` gives the flags of single members, by position. */
  async start(moreFlags: readonly string[] = [], flagsOf: readonly string[][] = []): Promise<void> {
    const ports = await Promise.all(NAMES.map((name) => this.portsOf(name)));
    const initialCluster = ports.map(({ name, peerUrl }) => `${name}=${peerUrl}`).join();
    const token = ascendingToken(ports.map(({ peerUrl }) => peerUrl));
    for (const { name, clientPort, peerPort } of ports) {
      const flags = ['--initial-cluster-token', token, ...moreFlags];
      this.add(name, { clientPort, peerPort, initialCluster, flags });
    }
    await Promise.all(this.members.map((member, i) => member.start(flagsOf[i])));
  }

  /** A member that is to be added to the cluster, and started then. */
  async joining(name: string): Promise<MemberProcess> {
    const { clientPort, peerPort, peerUrl } = await this.portsOf(name);
    const others = this.members.map((member) => `${member.name}=${member.peerUrl}`);
    const initialCluster = [...others, `${name}=${peerUrl}`].join();
    const flags = ['--initial-cluster-state', 'existing'];
    return this.add(name, { clientPort, peerPort, initialCluster, flags });
  }

  /** Starts an etcd-ts member with --join, and waits until it serves. */
  async join(name: string, flags: readonly string[]): Promise<MemberProcess> {
    const discovery = [`--join=${this.endpoints}`];
    const dataDir = join(this.folder, name);
    const member = new MemberProcess({ binary: OUR_ETCD, name, dataDir, discovery, flags });
    this.members.push(member);
    await member.choosePorts();
    member.spawn();
    await member.untilServing(JOIN_TIMEOUT_MS);
    return member;
  }

  /** Client URLs of those that run, as etcdctl takes them. */
  get endpoints(): string {
    const running = this.members.filter((member) => member.isRunning);
    if (running.length > 0) return running.map((member) => member.clientUrl).join();
    const logs = this.members.map((member) => member.logText.slice(-LOG_SHOWN_CHARACTERS));
    throw new Error(`no member of ${this.binaries} runs any more\n${logs.join('\n')}`);
  }

  /** Makes this member the leader. */
  async lead(name: string): Promise<void> {
    const id = await this.idOf(name);
    await this.etcdctl('move-leader', id);
  }

  /** As etcdctl takes it. The name is empty for one that has not started. */
  async idOf(name: string): Promise<string> {
    const list = await this.etcdctl('member', 'list');
    const line = list.split('\n').find((one) => one.split(', ')[2] === name);
    return line?.split(',')[0] ?? 'none';
  }

  private etcdctl(...args: readonly string[]): Promise<string> {
    return etcdctlAt(this.endpoints, ...args);
  }

  async kill(): Promise<void> {
    await Promise.all(this.members.map((member) => member.kill9()));
  }

  private add(
    name: string,
    options: {
      readonly clientPort: number;
      readonly peerPort: number;
      readonly initialCluster: string;
      readonly flags: readonly string[];
    },
  ): MemberProcess {
    const { binaries, folder } = this;
    const binary = binaries[this.members.length % binaries.length] ?? '';
    const member = new MemberProcess({ binary, name, dataDir: join(folder, name), ...options });
    this.members.push(member);
    return member;
  }

  private async portsOf(name: string) {
    const picked = new MemberProcess({ binary: '', dataDir: '' });
    await picked.choosePorts();
    const { clientPort, peerPort, peerUrl } = picked;
    return { name, clientPort, peerPort, peerUrl };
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
