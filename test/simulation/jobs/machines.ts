// Clients whose machines a test of jobs or schedules can crash, freeze or give another clock.

import type { Client } from '../../../src/client/client.js';
import type { ClientCluster } from '../../../src/sim/client-cluster.js';
import type { SimHost } from '../../../src/sim/world/sim-host.js';

export interface Machine {
  readonly client: Client;
  readonly host: SimHost;
  /** Stands still while the machine is frozen, and never ends after a crash. */
  sleep(durationMs: number): Promise<void>;
}

export function newMachine(cluster: ClientCluster, name: string): Machine {
  const host = cluster.newHost(name);
  return {
    client: cluster.newClient(`${name} unused`, { host }),
    host,
    sleep: (durationMs) => new Promise((resolve) => host.timers.after(durationMs, resolve)),
  };
}
