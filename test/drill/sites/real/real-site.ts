// A site of real processes on this host. Needs Linux with util-linux, and strace for faults.
//
// A site reserves its ports with `freePort` and derives its network, 127.x.y.0/24, from the first
// one, so concurrent sites share neither. Connections between machines come from 127.0.0.1, which
// peer certificates must therefore include.

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { Client, type ClientOptions } from '../../../../src/client/client.js';
import { freePort } from '../../../harness/free-port.js';
import type { Address, Capability, Machine, Release, Site } from '../site.js';
import { Programs } from './programs.js';
import { RealMachine } from './real-machine.js';
import { SiteStorage } from './site-storage.js';

/** Each machine has two of the network's 254 addresses. */
const MACHINES_MAX = 127;

/**
 * `releases` limits the programs on offer. Each is built at its first use in a checkout.
 * `goServer` is the executable of another version of Go etcd.
 */
export async function realSite(
  releases: readonly Release[] = ['current', 'previous', 'go'],
  goServer?: string,
): Promise<Site> {
  return new RealSite(new Programs(releases, goServer), [await freePort(), await freePort()]);
}

class RealSite implements Site {
  readonly kind = 'real';
  readonly capabilities: ReadonlySet<Capability>;
  readonly backupUrl: string;
  private readonly programs: Programs;
  private readonly ports: readonly [number, number];
  private readonly storage = new SiteStorage();
  private readonly machines = new Map<string, RealMachine>();
  private readonly clients: Client[] = [];
  private readonly ended = new AbortController();

  constructor(programs: Programs, ports: readonly [number, number]) {
    this.programs = programs;
    this.ports = ports;
    this.capabilities = new Set<Capability>(['tls', ...programs.capabilities()]);
    this.backupUrl = pathToFileURL(join(this.storage.shared, 'backup')).href;
  }

  machine(name: string): Machine {
    this.ended.signal.throwIfAborted();
    const machine = this.machines.get(name) ?? this.createMachine(name);
    this.machines.set(name, machine);
    return machine;
  }

  client(options: ClientOptions): Client {
    this.ended.signal.throwIfAborted();
    assert.ok(options.endpoints !== undefined, 'a client of a real site needs endpoints');
    const client = new Client(options);
    this.clients.push(client);
    return client;
  }

  nowMs(): number {
    return performance.now();
  }

  /** As on virtual time, a sleep that outlasts `run` never resolves. */
  async sleep(durationMs: number): Promise<void> {
    const signal = AbortSignal.any([this.ended.signal]);
    await pause(durationMs, undefined, { signal }).catch(() => new Promise(() => undefined));
  }

  async run<T>(script: () => Promise<T>): Promise<T> {
    this.ended.signal.throwIfAborted();
    try {
      return await script();
    } finally {
      this.ended.abort(new Error('the site has ended'));
      for (const client of this.clients) client.close();
      await Promise.all([...this.machines.values()].map((machine) => machine.shutDown()));
      await this.storage.remove();
    }
  }

  private createMachine(name: string): RealMachine {
    const index = this.machines.size;
    assert.ok(index < MACHINES_MAX, `a real site has at most ${MACHINES_MAX} machines`);
    const network = `127.${this.ports[0] >> 8}.${this.ports[0] & 0xff}`;
    const address = (at: 0 | 1): Address => ({
      host: `${network}.${2 * index + at + 1}`,
      clientPort: this.ports[at],
      peerPort: this.ports[at] + 1,
    });
    const addresses = [address(0), address(1)] as const;
    return new RealMachine({ name, addresses, programs: this.programs, storage: this.storage });
  }
}
