// A cluster of processes with some keys and an operator, for the tests that follow doctor's advice.

import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import type { Client } from '../../src/client/client.js';
import { OUR_ETCD } from './built-server.js';
import { foundersIn, statusOf } from './cluster-processes.js';
import { MemberProcess } from './member-process.js';
import { Operator } from './operator.js';
import { temporaryFolder } from './folders.js';
import { until } from './eventually.js';
import { openClient } from './open-client.js';
import { forgetChecksums } from './disks/forget-checksums.js';

const FLAGS = ['--election-timeout=800', '--bcrypt-cost=4'];
const SECRET = 'the value as it was written';

export class World {
  readonly written = new Map<string, string>();
  account = undefined;
  operator: Operator;
  private readonly t: TestContext;
  private readonly flags: readonly string[];

  constructor(t: TestContext, members: readonly MemberProcess[], flags: readonly string[]) {
    this.t = t;
    this.flags = flags;
    this.operator = new Operator(members);
  }

  /** `voters` is a number of etcd-ts members, or the binary of each. */
  static async start(t: TestContext, voters, more: readonly string[] = []): Promise<World> {
    const binaries = Array.isArray(voters) ? voters : Array(voters).fill(OUR_ETCD);
    let world: World | undefined;
    t.after(() => Promise.all(world?.members.map((member) => member.kill9()) ?? []));
    const folder = temporaryFolder(t, 'advice');
    const flags = [...FLAGS, ...more.map((flag) => flag.replace('FOLDER', folder))];
    const cluster = await foundersIn(folder, { binaries, flags });
    world = new World(t, cluster.members, flags);
    await cluster.start();
    await world.put('secret', SECRET);
    await world.put('other', 'value');
    return world;
  }

  get members(): MemberProcess[] {
    return this.operator.members;
  }

  clientOf(member = this.members.find(({ isRunning }) => isRunning)): Client {
    const { account } = this;
    return openClient(this.t, { endpoints: member.clientUrl, timeoutMs: 30_000, account });
  }

  async put(key: string, value: string): Promise<void> {
    const client = this.clientOf();
    await until(() => client.kv.put(key, value).then(Boolean, () => false));
    this.written.set(key, value);
    client.close();
  }

  async spare(name: string, flags: readonly string[] = []): Promise<MemberProcess> {
    const dataDir = join(this.operator.folder, name);
    const options = { name, dataDir, discovery: [], flags: [...this.flags, ...flags] };
    const member = new MemberProcess({ binary: OUR_ETCD, ...options });
    await member.choosePorts();
    return member;
  }

  async join(name: string, flags: readonly string[] = []): Promise<MemberProcess> {
    const member = await this.spare(name, [`--join=${this.members[0].clientUrl}`, ...flags]);
    this.members.push(member);
    await member.start();
    return member;
  }

  async addLearner(name: string): Promise<MemberProcess> {
    const member = await this.spare(name);
    const add = `etcdctl member add ${name} --learner --peer-urls ${member.peerUrl}`;
    const [, cluster] = /ETCD_INITIAL_CLUSTER="(.*)"/.exec(await this.operator.run(add));
    // The learner may fetch the member list from any member, so all must have applied the addition.
    for (const voter of this.members) await voter.untilServing();
    this.members.push(member);
    member.spawn([`--initial-cluster=${cluster}`, '--initial-cluster-state=existing']);
    await member.untilLogged(/ready to serve client requests/, 60_000);
    return member;
  }

  async enableAuth(): Promise<void> {
    for (const line of ['user add root:root', 'user grant-role root root', 'auth enable'])
      await this.operator.run(`etcdctl ${line}`);
    this.account = { user: 'root', password: 'root' };
    this.operator.connectionFlags = '--user=root:root';
    this.operator.joinFlags = '--join-user=root --join-password=root';
  }

  async idOf(member: MemberProcess): Promise<string> {
    return (await statusOf(member)).header.memberId.toString(16);
  }

  /** Changes one stored value while the member is stopped. No checksum covers it. */
  async damage(member: MemberProcess, text = 'THE'): Promise<void> {
    await until(() => this.hasAllKeys(member));
    await member.stop();
    const path = join(member.dataDir, 'member', 'snap', 'db');
    const file = readFileSync(path, 'latin1');
    assert.ok(file.includes(SECRET));
    writeFileSync(path, file.replaceAll(SECRET, text + SECRET.slice(text.length)), 'latin1');
    forgetChecksums(path);
    const fromBytes = member.logBytes;
    member.spawn();
    await member.untilLogged(/ready to serve client requests/, 60_000, fromBytes);
  }

  async hasAllKeys(member: MemberProcess): Promise<boolean> {
    const client = this.clientOf(member);
    const { kvs } = await client.rpc.kv.range({ key: '\0', rangeEnd: '\0', serializable: true });
    client.close();
    const found = new Map(kvs.map(({ key, value }) => [key, Buffer.from(value).toString()]));
    return [...this.written].every(([key, value]) => found.get(key) === value);
  }

  /** The cluster accepts writes, each member has every key, and doctor reports no problem. */
  async assertRecovered(members = this.members): Promise<void> {
    await this.put('recovered', 'yes');
    for (const member of members) await until(() => this.hasAllKeys(member));
    const findings = await this.operator.untilHealthy();
    assert.equal(findings.find(({ check }) => check === 'alarms').severity, 'ok');
  }
}
