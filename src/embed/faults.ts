// The faults that a test has set on one embedded member, and the host ports that carry them out.
// Network faults outlast a restart, as those of a real network do.

import type { Address, Connection, Host, Network, Timers } from '../host/host.js';
import { FaultyConnection, type Link } from './faulty-connection.js';

export type Side = 'peers' | 'clients';

const addressText = (address: Address): string =>
  address.kind === 'tcp' ? String(address.port) : address.path;

export class Faults {
  isFrozen = false;
  readonly isolated = new Set<Side>();
  readonly latencyMs: Record<Side, number> = { peers: 0, clients: 0 };
  private unreachable = new Set<string>();
  private connections = new Set<FaultyConnection>();
  /** Timers that became due while the member was frozen. */
  private due: (() => void)[] = [];
  private timers: Timers | undefined;

  /** The peers on the other side of a partition. */
  cutOff(addresses: readonly Address[]): void {
    this.unreachable = new Set(addresses.map(addressText));
  }

  reaches(address: Address): boolean {
    return !this.unreachable.has(addressText(address));
  }

  heal(): void {
    this.isolated.clear();
    Object.assign(this.latencyMs, { peers: 0, clients: 0 });
  }

  /** Call it after each change. */
  apply(): void {
    if (!this.isFrozen) for (const fire of this.due.splice(0)) this.timers?.after(0, fire);
    for (const connection of this.connections) connection.update();
  }

  /** For each start of the member. */
  wrap(host: Host, peerAddresses: readonly Address[]): Pick<Host, 'timers' | 'network'> {
    this.timers = host.timers;
    this.connections = new Set();
    this.due = [];
    return { timers: this.timersOf(host), network: this.networkOf(host, peerAddresses) };
  }

  private timersOf({ timers }: Host): Timers {
    return {
      endOfTurn: (run) => timers.endOfTurn(run),
      after: (delayMs, run) => {
        let isCanceled = false;
        const fire = (): void => {
          if (this.isFrozen) this.due.push(fire);
          else if (!isCanceled) run();
        };
        const timer = timers.after(delayMs, fire);
        return {
          cancel: () => {
            isCanceled = true;
            timer.cancel();
          },
        };
      },
    };
  }

  private networkOf({ network, timers, clock }: Host, peerAddresses: readonly Address[]): Network {
    const { connections } = this;
    const peerPorts = new Set(peerAddresses.map(addressText));
    const faulty = (inner: Connection, side: Side, target?: Address): Connection => {
      const link: Link = {
        ...{ timers, clock, connections },
        isBlocked: () =>
          this.isFrozen ||
          this.isolated.has(side) ||
          (target !== undefined && !this.reaches(target)),
        latencyMs: () => this.latencyMs[side],
      };
      return new FaultyConnection(inner, link);
    };
    return {
      listen: (address, accept, done) => {
        const side = peerPorts.has(addressText(address)) ? 'peers' : 'clients';
        network.listen(address, (inner) => accept(faulty(inner, side)), done);
      },
      // Every connection between two members is opened by one of them, so a partition acts here.
      connect: (address, options, done) =>
        network.connect(address, options, (error, inner) =>
          done(error, inner && faulty(inner, 'peers', address)),
        ),
      resolve: (kind, name, done) => network.resolve(kind, name, done),
      tlsComplaint: (options) => network.tlsComplaint(options),
    };
  }
}
