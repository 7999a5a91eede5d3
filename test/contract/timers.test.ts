// Runs the contract of clock, timers and jobs against every implementation of the ports.

import { setImmediate as nextTurn } from 'node:timers/promises';
import { createBorder } from '../../src/host/node/border.js';
import { createJobs } from '../../src/host/jobs.js';
import { createNodeTimers, nodeClock } from '../../src/host/node/node-clock.js';
import { VirtualTime } from '../doubles/virtual-time.js';
import { type TimeUnderTest, timersContract } from './timers.js';
import { simulatedHost } from './simulated-host.js';

function nodeTime(): TimeUnderTest {
  let thrown: unknown;
  const border = createBorder((error) => {
    thrown = error;
  });
  const timers = createNodeTimers(border);
  return {
    clock: nodeClock,
    timers,
    jobs: createJobs(nodeClock, timers),
    async until(isDone) {
      while (!isDone() && thrown === undefined) await nextTurn();
      timers.close();
      if (thrown !== undefined) throw thrown;
    },
  };
}

/**
 * Looking at this clock takes time: else no slice would ever end while virtual time stands still.
 */
const LOOK_US = 50;

function virtualTime(): TimeUnderTest {
  const time = new VirtualTime();
  let spentUs = 0;
  const costlyClock = {
    monotonicUs: () => {
      spentUs += LOOK_US;
      return time.monotonicUs() + spentUs;
    },
    wallUs: () => time.wallUs(),
  };
  return {
    clock: time,
    timers: time,
    jobs: createJobs(costlyClock, time),
    async until(isDone) {
      if (!time.runUntil(isDone)) throw new Error('nothing is left to run');
    },
  };
}

function simTime(seed: number, driftPpm: number): TimeUnderTest {
  const { host, until } = simulatedHost(seed, driftPpm);
  return { clock: host.clock, timers: host.timers, jobs: host.jobs, until };
}

timersContract('Node', nodeTime);
timersContract('simulated', () => simTime(1, 0));
timersContract('simulated, fast clock', () => simTime(2, 20_000));
timersContract('simulated, slow clock', () => simTime(3, -20_000));
timersContract('virtual', virtualTime);
