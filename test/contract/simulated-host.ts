// A host of the simulator, for the contracts that it must pass.

import { SimDrive } from '../../src/sim/world/sim-drive.js';
import { SimHost } from '../../src/sim/world/sim-host.js';
import { SimNetwork } from '../../src/sim/world/sim-network.js';
import { World } from '../../src/sim/world/world.js';

const LIMIT_US = 60_000_000;

export function simulatedHost(seed: number, driftPpm = 0) {
  const world = new World(seed);
  const network = new SimNetwork(world);
  let thrown: unknown;
  const host = new SimHost({
    world,
    number: 1,
    boot: 1,
    drive: new SimDrive(),
    driftPpm,
    network: (self) => network.attach('m1', self),
    onFatal: (error) => {
      thrown = error;
    },
  });
  const until = async (isDone: () => boolean): Promise<void> => {
    const came = world.runUntil(() => isDone() || thrown !== undefined, LIMIT_US);
    if (thrown !== undefined) throw thrown;
    if (!came) throw new Error('the condition did not become true in 60 s of virtual time');
  };
  return { host, until };
}
