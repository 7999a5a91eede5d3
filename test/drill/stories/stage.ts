// A few machines on a drill site, for tests that replay one mistake of an operator.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Launch, Machine, Process, Site } from '../sites/site.js';
import { virtualSite } from '../sites/virtual/virtual-site.js';

const WAIT_MS = 60_000;

export class Host {
  readonly name: string;
  readonly machine: Machine;
  readonly stage: Stage;
  process: Process;
  /** Of every start. */
  flags = '';
  address = 0;
  how: Launch = {};

  constructor(stage: Stage, name: string) {
    this.stage = stage;
    this.name = name;
    this.machine = stage.site.machine(name);
  }

  get clientUrl() {
    const [{ host, clientPort }] = this.machine.addresses;
    return `http://${host}:${clientPort}`;
  }

  get peerUrl() {
    const { host, peerPort } = this.machine.addresses[this.address];
    return `http://${host}:${peerPort}`;
  }

  get log() {
    return this.process?.stderr ?? '';
  }

  get isServing() {
    return this.process.exitCode === undefined && this.log.includes('ready to serve client');
  }

  start(flags = '', how?: Launch) {
    const urls = `--listen-client-urls=${this.clientUrl} --advertise-client-urls=${this.clientUrl} --listen-peer-urls=${this.peerUrl} --initial-advertise-peer-urls=${this.peerUrl}`;
    const line = `--name=${this.name} --data-dir=data ${urls} ${this.flags} ${flags}`;
    this.process = this.machine.start('etcd', line.trim().split(/ +/), { ...this.how, ...how });
  }

  async stop(signal: 'SIGTERM' | 'SIGKILL' = 'SIGTERM') {
    this.process.kill(signal);
    await this.process.exited;
  }

  async attempt(line: string, how?: Launch) {
    const [program, ...args] = line.trim().split(/ +/);
    const isAimed = program !== 'etcdctl' || /--endpoints/.test(line);
    const endpoints = isAimed ? [] : [`--endpoints=${this.clientUrl}`];
    const process = this.machine.start(program as 'etcdctl', [...endpoints, ...args], how);
    return { code: await process.exited, output: process.stdout + process.stderr };
  }

  async run(line: string, how?: Launch) {
    const { code, output } = await this.attempt(line, how);
    assert.equal(code, 0, `${line}\n${output}`);
    return output.trim();
  }

  get(key: string) {
    return this.run(`etcdctl get ${key} --print-value-only`);
  }

  /** The ID, name and role of each member. */
  async members() {
    const lines = (await this.run('etcdctl member list')).split('\n');
    return lines
      .map((line) => line.split(', '))
      .map(([id, , name, , , isLearner]) => ({ id, name, isLearner: isLearner === 'true' }));
  }

  async idOf({ name }: Host) {
    return (await this.members()).find((member) => member.name === name).id;
  }

  logged(pattern: RegExp) {
    return this.stage.until(() => pattern.test(this.log), this);
  }

  /** Waits for its exit, and returns the last line of its log. */
  async refuses(cause: RegExp) {
    await this.stage.until(() => this.process.exitCode !== undefined, this);
    const line = JSON.parse(this.log.trim().split('\n').at(-1));
    assert.deepEqual([this.process.exitCode, line.level], [1, 'fatal'], this.log);
    assert.match(line.msg, cause);
    return line;
  }

  moveAside() {
    this.machine.move('data', `data.${Math.floor(this.stage.site.nowMs())}`);
  }
}

export class Stage {
  readonly site: Site;

  constructor(site: Site) {
    this.site = site;
  }

  hosts(names: string) {
    return [...names].map((name) => new Host(this, name));
  }

  async bootstrap(hosts: readonly Host[]) {
    for (const host of hosts) host.flags += ` ${initialCluster(hosts)}`;
    await this.start(hosts);
  }

  async start(hosts: readonly Host[], flags = '') {
    for (const host of hosts) host.start(flags);
    await this.serving(hosts);
  }

  async serving(hosts: readonly Host[]) {
    for (const host of hosts) await this.until(() => host.isServing, host);
  }

  async stop(hosts: readonly Host[]) {
    await Promise.all(hosts.map((host) => host.stop('SIGKILL')));
  }

  /** Adds a host on an empty directory. */
  async join(host: Host, through: Host, flags = '') {
    if (host.machine.list('data').length > 0) host.moveAside();
    host.flags = host.flags.replace(/--initial-cluster=\S+/, '');
    await this.start([host], `--join=${through.clientUrl} ${flags}`);
  }

  async until(isDone: () => boolean, shown: Host) {
    const endMs = this.site.nowMs() + WAIT_MS;
    while (!isDone()) {
      assert.ok(this.site.nowMs() < endMs, `${shown.name}: ${shown.log.slice(-4000)}`);
      await this.site.sleep(20);
    }
  }
}

export function initialCluster(hosts: readonly Host[]) {
  return `--initial-cluster=${hosts.map(({ name, peerUrl }) => `${name}=${peerUrl}`)}`;
}

export async function play(site: Site, script: (stage: Stage) => Promise<void>) {
  await site.run(() => script(new Stage(site)));
}

/** A test on virtual time. */
export function story(name: string, script: (stage: Stage) => Promise<void>) {
  test(name, async () => play(await virtualSite(Number(process.env.SEED ?? 1)), script));
}
