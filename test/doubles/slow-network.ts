// A network in memory on which everything takes a moment, and connections can be broken by the name
// of the host that they lead to.

import type { Address, Connection, Network, Timers } from '../../src/host/host.js';
import { MemoryNetwork } from './memory-network.js';

export class SlowNetwork {
  readonly network: Network;
  /** Every connection that was opened, until `reset` broke it. */
  readonly connections = new Set<{ readonly to: Address; readonly connection: Connection }>();

  /** `delayMs`: what each event takes, asked anew each time. */
  constructor(timers: Timers, delayMs: () => number) {
    const slow: Timers = {
      after: (laterMs, run) => timers.after(laterMs + delayMs(), run),
      endOfTurn: (run) => timers.endOfTurn(run),
    };
    const memory = new MemoryNetwork(slow);
    this.network = {
      listen: (address, accept, done) => memory.listen(address, accept, done),
      resolve: (kind, name, done) => memory.resolve(kind, name, done),
      tlsComplaint: () => memory.tlsComplaint(),
      connect: (address, options, done) =>
        memory.connect(address, options, (error, connection) => {
          if (connection !== undefined) this.connections.add({ to: address, connection });
          done(error, connection);
        }),
    };
  }

  /** Every connection to this host breaks. */
  reset(host: string): void {
    for (const one of this.connections) {
      if (one.to.kind !== 'tcp' || one.to.host !== host) continue;
      one.connection.reset();
      this.connections.delete(one);
    }
  }
}
