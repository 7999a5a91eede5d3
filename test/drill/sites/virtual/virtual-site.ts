// The drill's site on virtual time: the real programs run from their command lines inside this process,
// on the simulator's drives and connections. A seed and a script determine all output.
//
// It has no TLS, users, SASL or Go etcd, and machines never lose power. WAL segments and the page cache
// are smaller than in a release (program-bundle.ts).

import { Client, type ClientOptions } from '../../../../src/client/client.js';
import { createBorder } from '../../../../src/host/node/border.js';
import { SimBucket } from '../../../../src/sim/world/sim-bucket.js';
import { SimDrive } from '../../../../src/sim/world/sim-drive.js';
import { SimHost } from '../../../../src/sim/world/sim-host.js';
import { ROOT } from '../../../harness/oracles.js';
import { previousRelease } from '../../../harness/release-checkout.js';
import type { Address, Capability, Launch, Machine, Release, Site } from '../site.js';
import { PortTable, Sockets, type Stack } from './port-table.js';
import { loadPrograms, type ProgramName, type Programs } from './program-bundle.js';
import { Scheduler } from './scheduler.js';
import { substitutesFor } from './substitutes.js';
import { VirtualProcess } from './virtual-process.js';
import { Volume } from './volume.js';

const HOME = '/srv/etcd';
const CLIENT_HOST = '10.0.0.1';
const FIRST_PID = 100;

type Releases = Readonly<Partial<Record<Release, () => Programs>>>;

// All sites share the loaded programs, so they run one at a time.
let loading: Promise<Releases> | undefined;
let active: Scheduler | undefined;

/** The checkouts of a process's first call supply the current and the previous release. */
export async function virtualSite(seed: number, checkout = ROOT, previous?: string): Promise<Site> {
  loading ??= loadReleases(checkout, previous ?? previousRelease());
  return new VirtualSite(seed, await loading);
}

async function loadReleases(checkout: string, previous: string | undefined): Promise<Releases> {
  const substitutes = substitutesFor(() => {
    const running = active?.running;
    if (running instanceof VirtualProcess) return running;
    throw new Error('a program runs outside of its process');
  });
  return {
    current: await loadPrograms(checkout, substitutes),
    ...(previous !== undefined && { previous: await loadPrograms(previous, substitutes) }),
  };
}

class VirtualSite implements Site {
  readonly kind = 'virtual';
  readonly capabilities: ReadonlySet<Capability>;
  readonly backupUrl = 's3://backups/drill';
  private readonly releases: Releases;
  private readonly scheduler: Scheduler;
  private readonly ports: PortTable;
  private readonly bucket: SimBucket;
  private readonly clientHost: SimHost;
  private readonly machines = new Map<string, Machine>();
  private readonly volumes = new Map<Machine, Volume>();
  private readonly processes: VirtualProcess[] = [];
  private readonly clients: Client[] = [];

  constructor(seed: number, releases: Releases) {
    this.releases = releases;
    this.capabilities = new Set(releases.previous === undefined ? [] : ['previous']);
    this.scheduler = new Scheduler(seed);
    const { world } = this.scheduler;
    this.ports = new PortTable(this.scheduler);
    this.bucket = new SimBucket(world);
    const stack = this.ports.addStack([CLIENT_HOST]);
    const onFatal = (error: unknown): void => this.scheduler.fail(error);
    this.clientHost = new SimHost({
      world,
      number: 0,
      boot: 1,
      drive: new SimDrive(),
      network: (host) => new Sockets(this.ports, stack, host, createBorder(onFatal)),
      onFatal,
    });
  }

  machine(name: string): Machine {
    const machine = this.machines.get(name) ?? this.createMachine(name);
    this.machines.set(name, machine);
    return machine;
  }

  client(options: ClientOptions): Client {
    // A SASL login derives its key on a real thread.
    if ('saslMechanism' in options) this.scheduler.unsupported('SASL');
    const client = new Client({ ...options, host: this.clientHost });
    this.clients.push(client);
    return client;
  }

  nowMs(): number {
    return this.scheduler.world.nowUs / 1000;
  }

  sleep(durationMs: number): Promise<void> {
    const delayUs = Math.max(0, durationMs) * 1000;
    return new Promise((resolve) => this.scheduler.world.after(delayUs, resolve));
  }

  async run<T>(script: () => Promise<T>): Promise<T> {
    if (active !== undefined) throw new Error('another virtual site is running; await it first');
    active = this.scheduler;
    try {
      return await this.scheduler.run(script, () => this.describeProcesses());
    } finally {
      active = undefined;
      for (const process of this.processes) process.kill('SIGKILL');
      for (const client of this.clients) client.close();
    }
  }

  private createMachine(name: string): Machine {
    const subnet = `10.0.${this.machines.size + 1}`;
    const addresses = [addressOf(`${subnet}.1`), addressOf(`${subnet}.2`)] as const;
    const stack = this.ports.addStack(addresses.map(({ host }) => host));
    const volume = new Volume(HOME);
    const machine: Machine = {
      name,
      home: HOME,
      addresses,
      start: (program, args, how = {}) =>
        this.start({ machineName: name, stack, volume }, program, args, how),
      move: (from, to) => volume.move(from, to),
      copy: (from, to, target = machine) => volume.copy(from, to, this.volumeOf(target)),
      remove: (path) => volume.remove(path),
      list: (directory) => volume.list(directory),
      read: (path) => volume.read(path),
      write: (path, bytes) => volume.write(path, bytes),
      fingerprint: (directory) => volume.fingerprint(directory),
      giveToServiceUser: () => this.scheduler.unsupported('users'),
      setFull: (isFull) => {
        volume.isFull = isFull;
      },
    };
    this.volumes.set(machine, volume);
    return machine;
  }

  private volumeOf(machine: Machine): Volume {
    return this.volumes.get(machine) ?? this.scheduler.unsupported('machines of other sites');
  }

  private start(
    place: { readonly machineName: string; readonly stack: Stack; readonly volume: Volume },
    program: ProgramName,
    args: readonly string[],
    launch: Launch,
  ): VirtualProcess {
    const { scheduler, ports, processes } = this;
    const { release = 'current', asServiceUser } = launch;
    if (asServiceUser) scheduler.unsupported('users');
    const programs = this.releases[release] ?? scheduler.unsupported(`the release "${release}"`);
    const process = new VirtualProcess({
      ...{ scheduler, ports, bucket: this.bucket, launch, ...place },
      pid: FIRST_PID + processes.length,
      commandLine: [program, ...args],
      main: () => programs()[program](),
    });
    processes.push(process);
    return process;
  }

  private describeProcesses(): string {
    const lines = this.processes
      .filter(({ exitCode }) => exitCode === undefined)
      .map(({ options }) => `\n  ${options.machineName}: ${options.commandLine.join(' ')}`);
    return lines.length === 0 ? 'no process is running' : `still running:${lines.join('')}`;
  }
}

function addressOf(host: string): Address {
  return { host, clientPort: 2379, peerPort: 2380 };
}
