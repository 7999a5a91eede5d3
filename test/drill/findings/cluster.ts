// A cluster for tests that cause one finding of doctor, and have the drill's operator follow it.
// Unlike in a seed, every command must succeed at the first attempt, and none is skipped.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Finding } from '../../../src/client/admin/doctor/facts.js';
import type { Client } from '../../../src/client/client.js';
import { clearChecksums } from '../../harness/disks/forget-checksums.js';
import { SEED } from '../../harness/run-settings.js';
import { listMembers, observe } from '../checks/traffic.js';
import { type Action, etcdctl, sleep, start, stop } from '../operator/actions.js';
import { actionsOf, isProblem, runDoctor } from '../operator/doctor.js';
import type { Flags, Host } from '../operator/host.js';
import { perform } from '../operator/operator.js';
import { add, join } from '../operator/recipes.js';
import { isReady } from '../operator/supervisor.js';
import { World } from '../operator/world.js';
import { startInitialMembers } from '../procedures/bootstrap.js';
import type { Release, Site } from '../sites/site.js';
import { virtualSite } from '../sites/virtual/virtual-site.js';

export interface Setup {
  /** A number of etcd-ts members, or the release of each. */
  readonly voters: number | readonly Release[];
  readonly flags?: Flags;
}

type Script = (cluster: Cluster) => Promise<void>;
/** With all findings of the same run of doctor. */
type Found = Finding & { readonly findings: readonly Finding[] };

export const MANY_LEARNERS: Flags = { 'strict-reconfig-check=false': true, 'max-learners': '3' };
const SECRET = 'the value as it was written';
const WAIT_MS = 90_000;

/** A test on virtual time. */
export function scenario(name: string, setup: Setup, script: Script): void {
  test(name, async () => runOn(await virtualSite(SEED), setup, script));
}

export function runOn(site: Site, { voters, flags }: Setup, script: Script): Promise<void> {
  const releases = typeof voters === 'number' ? Array<Release>(voters).fill('current') : voters;
  return site.run(async () => {
    const world = new World(site, { size: releases.length, options: [] }, {});
    world.sharedFlags = { 'bcrypt-cost': '4', 'election-timeout': '800', ...flags };
    for (const [at, release] of releases.entries()) world.hosts[at].release = release;
    const cluster = new Cluster(world);
    try {
      await startInitialMembers(world, world.hosts.slice(0, releases.length));
      cluster.secretRevision = await cluster.put('secret', SECRET);
      await cluster.put('other', 'value');
      await script(cluster);
    } catch (cause) {
      throw new Error(`after these commands:\n${world.transcript.slice(-40).join('\n')}`, {
        cause,
      });
    }
  });
}

export class Cluster {
  readonly world: World;
  readonly hosts: readonly Host[];
  /** These must survive, even where the drill's rules allow a loss with consent. */
  readonly written = new Map<string, string>();
  secretRevision = 0;

  constructor(world: World) {
    this.world = world;
    this.hosts = world.hosts;
  }

  /** Of the first running member. */
  get client(): Client {
    return this.world.clientOf(this.hosts.find(({ isRunning }) => isRunning));
  }

  /** Returns the revision. */
  async put(key: string, value: string): Promise<number> {
    const { revision } = await this.until(() => this.client.kv.put(key, value).catch(() => false));
    this.written.set(key, value);
    return revision;
  }

  /** Runs the actions in order. No program may refuse. */
  async run(...actions: Action[]): Promise<void> {
    const { transcript } = this.world;
    const from = transcript.length;
    const isDone = await perform(this.world, actions);
    const refusals = transcript.slice(from).filter((line) => /^# .*\bexits with/.test(line));
    assert.deepEqual(refusals, []);
    assert.ok(isDone);
  }

  async etcdctl(line: string): Promise<string> {
    return this.follow({ commands: [`etcdctl ${line}`] });
  }

  kill(...hosts: Host[]): Promise<void> {
    return this.run(...hosts.map((host): Action => ({ kind: 'stop', host, signal: 'SIGKILL' })));
  }

  /** Members may need each other for a quorum, so all start before any is awaited. */
  async start(hosts: readonly Host[], editOf = (_: Host): Flags => ({})): Promise<void> {
    await this.run(...hosts.map((host) => start(host, { edit: editOf(host), isBackground: true })));
    await this.untilReady(hosts);
  }

  /** The member restarts on an empty directory, with its usual flags. */
  async loseDisk(host: Host): Promise<void> {
    await this.kill(host);
    await this.run({ kind: 'delete', host, path: host.dataDir }, start(host));
  }

  async join(extra: Flags = {}): Promise<Host> {
    const host = this.world.spareHost();
    await this.run(join(this.world, host, { extra }));
    await this.untilReady([host]);
    return host;
  }

  async addLearner(): Promise<Host> {
    const host = this.world.spareHost();
    const [wait, addition, first] = add(this.world, host, true);
    // The learner may fetch the member list from any member, so all must have applied the addition.
    await this.run(wait, addition, sleep(host, 1), first);
    return host;
  }

  async makeLeader(host: Host): Promise<void> {
    const transfer = etcdctl(host, ['move-leader', await this.idOf(host)], { isRepeat: true });
    await this.until(async () => {
      await perform(this.world, [transfer]);
      const { header, leader } = await this.statusOf(host);
      return header.memberId === leader;
    });
  }

  statusOf(host: Host) {
    return this.world.clientOf(host).rpc.maintenance.status({});
  }

  async idOf(host: Host): Promise<string> {
    return (await this.statusOf(host)).header.memberId.toString(16);
  }

  /** Changes one stored value while the member is stopped. No checksum covers it. */
  async damage(host: Host, damaged = 'THE', original = SECRET): Promise<void> {
    await this.until(() => this.hasAllKeys(host));
    await this.run(stop(host));
    const path = `${host.dataDir}/member/snap/db`;
    const text = Buffer.from(host.machine.read(path)).toString('latin1');
    assert.ok(text.includes(original));
    const value = damaged + original.slice(damaged.length);
    const bytes = Buffer.from(text.replaceAll(original, value), 'latin1');
    clearChecksums(bytes);
    host.machine.write(path, bytes);
    await this.start([host]);
  }

  async doctor(...flags: string[]): Promise<readonly Finding[]> {
    const { exitCode, findings, problems } = await runDoctor(this.world, flags);
    assert.notEqual(findings.length, 0);
    assert.equal(exitCode, problems.length > 0 ? 1 : 0);
    return findings;
  }

  /** Repeats doctor until a finding matches, as `severity check: message`. */
  finds(pattern: RegExp, ...flags: string[]): Promise<Found> {
    return this.until(async () => {
      const findings = await this.doctor(...flags);
      const found = findings.find(({ severity, check, message }) =>
        pattern.test(`${severity} ${check}: ${message}`),
      );
      return found && { ...found, findings };
    }, `doctor finds ${pattern}`);
  }

  untilHealthy(...flags: string[]): Promise<readonly Finding[]> {
    return this.until(async () => {
      const findings = await this.doctor(...flags);
      return !findings.some(isProblem) && findings;
    }, 'doctor reports no problem');
  }

  /** Runs the commands of a finding, and returns their output. */
  async follow(finding: Partial<Finding>, placeholders?: Record<string, string>): Promise<string> {
    assert.ok(finding.commands?.length > 0, 'the finding has no commands');
    let output = '';
    const onOutput = (text: string): void => {
      output += text;
    };
    const starting: Host[] = [];
    // Each line is read when it is due, so that each new host is another one.
    for (const line of finding.commands) {
      const one = { ...finding, commands: [line] } as Finding;
      const [action] = await actionsOf(this.world, one, { onOutput, placeholders });
      assert.ok(action !== undefined, `the operator skips: ${line}`);
      if (action.kind === 'start') starting.push(action.host);
      else await this.untilReady(starting.splice(0));
      await this.run(action);
    }
    await this.untilReady(starting);
    return output;
  }

  async hasAllKeys(host: Host): Promise<boolean> {
    const all = { key: '\0', rangeEnd: '\0', serializable: true };
    const { kvs } = await this.world.clientOf(host).rpc.kv.range(all);
    const found = new Map(kvs.map(({ key, value }) => [key, Buffer.from(value).toString()]));
    return [...this.written].every(([key, value]) => found.get(key) === value);
  }

  /** Each member has every key, doctor reports no problem, and rules 1 and 2 hold. */
  async assertRecovered(hosts = this.hosts.filter(({ flags }) => flags.name)): Promise<void> {
    await this.put('recovered', 'yes');
    for (const host of hosts) await this.until(() => this.hasAllKeys(host), `${host.name} has all`);
    const findings = await this.untilHealthy();
    assert.equal(findings.find(({ check }) => check === 'alarms').severity, 'ok');
    await observe(this.world);
  }

  async until<T>(attempt: () => Promise<T | false> | T | false, what = `${attempt}`): Promise<T> {
    const { site } = this.world;
    const endMs = site.nowMs() + WAIT_MS;
    for (;;) {
      const result = await attempt();
      if (result) return result;
      assert.ok(site.nowMs() < endMs, `timed out until ${what}`);
      await site.sleep(200);
    }
  }

  private async untilReady(hosts: readonly Host[]): Promise<void> {
    for (const host of hosts) {
      await this.until(() => isReady(host.run.process), `${host.name} is ready`);
      this.world.reconnect(host);
    }
    if (hosts.length > 0) await listMembers(this.world);
  }
}
