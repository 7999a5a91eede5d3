// A network whose links can be cut one way: each member has a network namespace of its own and a
// cable to a common switch, and the test sits at the switch, too.
//
// A cut link loses packets in silence, as a broken switch does: the sender believes the other to be
// at a hardware address that nobody has. Connections stand, and TCP sends again when the link
// is whole. Only inside namespaces of the test's own (own-namespaces.ts).

import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const NOBODY = '02:00:00:00:00:99';

export interface Wiring {
  /** Networks that exist at the same time need different numbers, below 256. */
  readonly subnet?: number;
  /** For each place, the command of interop/cable that replaces its direct link. */
  readonly cables?: readonly (readonly string[])[];
}

export class SeveredNetwork {
  readonly hosts: readonly string[];
  /** Processes that hold the namespaces. */
  private readonly holders: readonly number[];

  private constructor(hosts: readonly string[], holders: readonly number[]) {
    this.hosts = hosts;
    this.holders = holders;
  }

  static async plugged(
    places: number,
    { subnet = 0, cables }: Wiring = {},
  ): Promise<SeveredNetwork> {
    const bridge = `switch${subnet}`;
    run('ip', 'link', 'set', 'lo', 'up');
    // Without an address of its own, a bridge changes it when a port leaves.
    run('ip', 'link', 'add', bridge, 'address', '02:00:00:00:00:01', 'type', 'bridge');
    run('ip', 'address', 'add', `10.0.${subnet}.254/24`, 'dev', bridge);
    run('ip', 'link', 'set', bridge, 'up');
    const hosts = Array.from({ length: places }, (_, at) => `10.0.${subnet}.${at + 1}`);
    const holders: number[] = [];
    for (const [at, host] of hosts.entries())
      holders.push(await plug({ host, bridge }, cables?.[at]));
    return new SeveredNetwork(hosts, holders);
  }

  unplug(): void {
    for (const holder of this.holders) process.kill(holder, 'SIGKILL');
  }

  /** A program that runs `binary` at this place; what ends it ends the binary. */
  launcher(folder: string, at: number, binary: string): string {
    const path = join(folder, `at-${at}`);
    writeFileSync(path, `#!/bin/sh\nexec nsenter --net=${this.netOf(at)} '${binary}' "$@"\n`);
    chmodSync(path, 0o755);
    return path;
  }

  /** What `from` sends to `to` is lost from now on. */
  cut(from: number, to: number): void {
    this.neighbour(from, 'replace', to, 'lladdr', NOBODY, 'nud', 'permanent');
  }

  heal(from: number, to: number): void {
    this.neighbour(from, 'del', to);
  }

  /** Nothing reaches or leaves this place any more, as after a power loss. */
  disconnect(at: number): void {
    run('ip', 'link', 'set', portOf(this.hosts[at]), 'nomaster');
  }

  /** Drops packets between this place and the others on arrival, so that no sender notices. Needs iptables. */
  lose(at: number, percent: number): void {
    const rule = `-m statistic --mode random --probability ${percent / 100} -j DROP`.split(' ');
    for (const [to] of this.hosts.entries())
      for (const [from, host] of this.hosts.entries())
        if ((from === at) !== (to === at))
          run('nsenter', `--net=${this.netOf(to)}`, 'iptables', '-A', 'INPUT', '-s', host, ...rule);
  }

  private neighbour(at: number, act: string, to: number, ...more: readonly string[]): void {
    const place = [this.hosts[to] ?? '', 'dev', 'eth0'];
    run('nsenter', `--net=${this.netOf(at)}`, 'ip', 'neighbour', act, ...place, ...more);
  }

  private netOf(at: number): string {
    return `/proc/${this.holders[at]}/ns/net`;
  }
}

function portOf(host: string): string {
  return `p${host}`;
}

/** A namespace lives as long as a process in it. */
async function plug(
  { host, bridge }: { host: string; bridge: string },
  cable?: readonly string[],
): Promise<number> {
  const port = portOf(host);
  const command = cable
    ? [...cable, port, 'eth0']
    : ['sh', '-c', 'echo there; exec sleep infinity'];
  const holder = spawn('unshare', ['--net', ...command], { stdio: ['ignore', 'pipe', 'inherit'] });
  const pid = holder.pid ?? 0;
  await once(holder.stdout, 'data');
  const inside = [`--net=/proc/${pid}/ns/net`, 'ip'];
  if (cable) run('nsenter', ...inside, 'link', 'set', port, 'netns', String(process.pid));
  else run('ip', 'link', 'add', port, 'type', 'veth', 'peer', 'name', 'eth0', 'netns', String(pid));
  run('ip', 'link', 'set', port, 'master', bridge, 'up');
  run('nsenter', ...inside, 'link', 'set', 'lo', 'up');
  run('nsenter', ...inside, 'address', 'add', `${host}/24`, 'dev', 'eth0');
  run('nsenter', ...inside, 'link', 'set', 'eth0', 'up');
  return pid;
}

function run(program: string, ...args: readonly string[]): void {
  const { status, stderr } = spawnSync(program, args, { encoding: 'utf8' });
  assert.equal(status, 0, `${program} ${args.join(' ')}: ${stderr}`);
}
