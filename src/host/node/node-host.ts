// The real host: every port on Node, behind one border.
//
// One host belongs to one member. What goes wrong in a callback of that member stops that member
// (`onFatal`), not its neighbours in the same process; an embedded member can be closed and another
// started without leaving timers, sockets or callbacks behind.

import { createBorder } from './border.js';
import type { Host } from '../host.js';
import { createJobs } from '../jobs.js';
import { createNodeTimers, nodeClock } from './node-clock.js';
import { nodeCompression } from './node-compression.js';
import { createNodeCrypto } from './node-crypto.js';
import type { OpenTunnel } from './node-dial.js';
import { NodeDisk } from './node-disk.js';
import { nodeLimits } from './node-limits.js';
import { createNodeNetwork, type NodeNetwork } from './node-network.js';
import { createNodePasswords } from './node-passwords.js';
import { createNodeRandom } from './node-random.js';
import { WindowsDisk } from './windows-disk.js';

export interface NodeHost extends Host {
  /** See `NodeNetwork.claimPort`. */
  readonly claimPort: NodeNetwork['claimPort'];
  /** Runs what comes from outside of its callbacks, as if it were one: an exception is fatal. */
  enter(run: () => void): void;
  /** Whether timers, ports and connections keep the process alive; they do unless told otherwise. */
  keepAlive(isOn: boolean): void;
  /**
   * From now on no callback runs, no timer or socket keeps the process alive. `done` when also the
   * files are closed that a member has left open because it failed.
   */
  close(done?: () => void): void;
}

export interface NodeHostOptions {
  /**
   * Hears of the first exception that comes out of a callback; after it no callback runs any more.
   * The program exits with a message, an embedded member ends.
   */
  readonly onFatal: (error: unknown) => void;
  readonly reusesPorts?: boolean;
  /** See `KeptOwners`. */
  readonly keepsOwnersIn?: readonly string[];
  readonly openTunnel?: OpenTunnel | undefined;
}

export function createNodeHost({
  onFatal,
  reusesPorts = false,
  openTunnel,
  keepsOwnersIn,
}: NodeHostOptions): NodeHost {
  const border = createBorder(onFatal);
  const timers = createNodeTimers(border);
  const endOfTurn = (run: () => void): void => timers.endOfTurn(run);
  const network = createNodeNetwork(border, { reusesPorts, openTunnel, endOfTurn });
  const disk =
    process.platform === 'win32' ? new WindowsDisk(border) : new NodeDisk(border, keepsOwnersIn);
  const passwords = createNodePasswords(border);
  let random: Host['random'] | undefined;
  return {
    clock: nodeClock,
    timers,
    jobs: createJobs(nodeClock, timers),
    // Seeding it loads Node's crypto module, which a short client program may not need.
    get random() {
      random ??= createNodeRandom();
      return random;
    },
    disk,
    network,
    crypto: createNodeCrypto(),
    compression: nodeCompression,
    passwords,
    limits: nodeLimits,
    claimPort: (host, done) => network.claimPort(host, done),
    enter: (run) => border.run(run),
    keepAlive(isOn) {
      timers.keepAlive(isOn);
      network.keepAlive(isOn);
    },
    close(done = () => undefined) {
      border.close();
      timers.close();
      network.close();
      passwords.close();
      disk.close(done);
    },
  };
}
