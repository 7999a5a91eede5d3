// Schedules: one runner for each tick, through crashes, outages and wrong clocks.
// biome-ignore-all lint/suspicious/noThenProperty: the name of a transaction's branch

import assert from 'node:assert/strict';
import { getEventListeners } from 'node:events';
import { put } from '../../../src/client/client.js';
import { MEMBER_FAULTS } from '../../../src/sim/client-cluster.js';
import { scenario } from '../client-scenario.js';
import { newMachine } from './machines.js';

/** An instance that appends its ticks to `ticks`. */
async function startRunner(cluster, name, ticks, { work, skewMs = 0, ...options } = {}) {
  const machine = newMachine(cluster, name);
  machine.host.wallStepUs = skewMs * 1000;
  const stop = new AbortController();
  const run = (tick) => {
    ticks.push({ ...tick, name, second: tick.time.getTime() / 1000 });
    return work?.(tick, machine);
  };
  const settings = { everyMs: 1000, ttlSeconds: 3, onError: () => undefined, ...options };
  const ended = machine.client.schedule('s').run(run, { ...settings, signal: stop.signal });
  cluster.spawn(() => ended);
  await cluster.sleep(100);
  return () => {
    stop.abort();
    return ended;
  };
}

const gapsOf = (ticks) => ticks.slice(1).map(({ second }, i) => second - ticks[i].second);

scenario('each tick runs once, also if it throws and across a stop', 1, async (cluster) => {
  const [ticks, failed] = [[], []];
  const options = { work: () => assert.fail(), onError: (_, tick) => failed.push(tick.id) };
  const stop = await startRunner(cluster, 'a', ticks, options);
  await startRunner(cluster, 'b', ticks);
  await cluster.until(() => ticks.length === 3);
  await stop();
  await cluster.until(() => ticks.length === 6);
  assert.equal(ticks.map(({ name }) => name).join(''), 'aaabbb');
  assert.deepEqual(gapsOf(ticks), [1, 1, 1, 1, 1]);
  assert.deepEqual(
    failed,
    ticks.slice(0, 3).map(({ time }) => `s@${time.toISOString()}`),
  );
});

scenario('a tick that finishes during a stop is not repeated', 1, async (cluster) => {
  const ticks = [];
  const stop = await startRunner(cluster, 'a', ticks, { work: () => cluster.sleep(300) });
  await startRunner(cluster, 'b', ticks);
  await cluster.until(() => ticks.length === 1);
  await stop();
  await cluster.until(() => ticks.length === 2);
  assert.deepEqual(gapsOf(ticks), [1]);
});

scenario('a stop lets a tick run to its end', 1, async (cluster) => {
  let steps = 0;
  const work = async ({ signal }) => {
    for (; steps < 10 && !signal.aborted; steps++) await cluster.sleep(50);
  };
  const stop = await startRunner(cluster, 'a', [], { work });
  await cluster.until(() => steps === 3);
  await stop();
  assert.equal(steps, 10);
});

scenario('a tick that throws during a stop is repeated', 1, async (cluster) => {
  const [ticks, failed] = [[], []];
  const work = () => cluster.sleep(300).then(assert.fail);
  const onError = (_, tick) => failed.push(tick.id);
  const stop = await startRunner(cluster, 'a', ticks, { work, onError });
  await startRunner(cluster, 'b', ticks);
  await cluster.until(() => ticks.length === 1);
  await stop();
  assert.deepEqual(failed, [ticks[0].id]);
  await cluster.until(() => ticks.length === 2);
  assert.deepEqual(gapsOf(ticks), [0]);
});

scenario('a tick that returns on its signal is repeated', 1, async (cluster) => {
  const ticks = [];
  const work = async ({ signal }, { client }) => {
    void client[Symbol.asyncDispose]();
    while (!signal.aborted) await cluster.sleep(50);
  };
  await startRunner(cluster, 'a', ticks, { work });
  await startRunner(cluster, 'b', ticks);
  await cluster.until(() => ticks.length === 2);
  assert.deepEqual(gapsOf(ticks), [0]);
});

scenario('a stop without a quorum waits once for a finished tick', 3, async (cluster) => {
  const ticks = [];
  const work = () => {
    for (const member of cluster.members.slice(1)) member.running.crash();
  };
  const stop = await startRunner(cluster, 'a', ticks, { work, ttlSeconds: 60 });
  await cluster.until(() => ticks.length === 1);
  const startMs = cluster.nowMs;
  await stop();
  assert.ok(cluster.nowMs - startMs < 5500, `${cluster.nowMs - startMs} ms`);
});

scenario('the abort of a stop is not an error of the tick', 1, async (_, client) => {
  for (const wrap of [(reason) => reason, (cause) => new Error('aborted', { cause })]) {
    const stop = new AbortController();
    const work = () => {
      stop.abort();
      throw wrap(stop.signal.reason);
    };
    const errors = [];
    const options = { everyMs: 1000, signal: stop.signal, onError: (error) => errors.push(error) };
    await client.schedule('s').run(work, options);
    assert.deepEqual(errors, []);
  }
});

scenario('an aborted tick is neither reported nor recorded', 1, async (cluster, client) => {
  for (const isThrown of [true, false]) {
    const [ticks, failed] = [[], []];
    const work = async ({ signal }) => {
      if (ticks.length > 1) return;
      await client.kv.delete({ prefix: 's/_runner/' });
      await cluster.until(() => signal.aborted);
      assert.ok(!isThrown);
    };
    const onError = (_, tick) => tick && failed.push(tick);
    const stop = await startRunner(cluster, `runner ${isThrown}`, ticks, { work, onError });
    await cluster.until(() => ticks.length === 2);
    await stop();
    assert.deepEqual([gapsOf(ticks), failed], [[0], []]);
  }
});

scenario('the first tick is the next multiple of the interval', 1, async (cluster) => {
  const ticks = [];
  const stop = await startRunner(cluster, 'a', ticks, { everyMs: 10_000 });
  await cluster.sleep(10_000);
  await stop();
  assert.deepEqual(
    ticks.map(({ second }) => second % 10),
    [0],
  );
});

scenario('a run leaves no listener, and checks its arguments', 1, async (_, client) => {
  const schedule = client.schedule('s');
  const { signal } = new AbortController();
  const ticks = [];
  const work = (tick) => ticks.push(tick);
  await schedule.run(work, { next: () => undefined, signal });
  assert.deepEqual(getEventListeners(signal, 'abort'), []);
  await schedule.run(work, { everyMs: 1, signal: AbortSignal.abort() });
  assert.deepEqual(ticks, []);
  await assert.rejects(schedule.run('report', { everyMs: 1 }), /work must be a function/);
});

scenario('a stop before the first tick runs none', 1, async (cluster) => {
  const ticks = [];
  const stop = await startRunner(cluster, 'a', ticks, { everyMs: 3_600_000 });
  await stop();
  assert.deepEqual(ticks, []);
});

scenario('next is asked once for each time', 1, async (cluster) => {
  const [ticks, asked] = [[], []];
  const next = (after) => asked.push(after.getTime()) && after.getTime() + 1000;
  await startRunner(cluster, 'a', ticks, { everyMs: undefined, next });
  await cluster.until(() => ticks.length === 4);
  assert.deepEqual(asked, [...new Set(asked)]);
});

scenario(
  'the successor repeats the tick of a dead runner, and skips those missed',
  1,
  async (cluster, client) => {
    const ticks = [];
    const work = (_, { host, sleep }) => {
      host.crash();
      return sleep(1);
    };
    await startRunner(cluster, 'a', ticks, { work, ttlSeconds: 5 });
    await startRunner(cluster, 'b', ticks);
    await cluster.until(() => ticks.length === 4);
    const [lost, repeated] = ticks;
    assert.deepEqual([repeated.name, repeated.id], ['b', lost.id]);
    assert.ok(repeated.token > lost.token);
    assert.equal((await client.kv.txn({ if: [lost.isHeld] })).succeeded, false);
    assert.equal((await client.kv.txn({ if: [repeated.isHeld] })).succeeded, true);
    assert.ok(gapsOf(ticks)[1] >= 3);
    assert.equal(gapsOf(ticks)[2], 1);
  },
);

scenario('a successor with a slower clock repeats no tick', 1, async (cluster) => {
  const ticks = [];
  const stop = await startRunner(cluster, 'fast', ticks, { skewMs: 10_000 });
  await startRunner(cluster, 'slow', ticks);
  await cluster.until(() => ticks.length === 2);
  await stop();
  await cluster.sleep(9000);
  assert.equal(ticks.length, 2);
  await cluster.until(() => ticks.length === 4);
  assert.deepEqual(gapsOf(ticks), [1, 1, 1]);
});

scenario(
  'a function gives the times, and ends the schedule',
  1,
  async (_, client) => {
    const times = [];
    let lastMs: number;
    const next = (after) => {
      lastMs ??= after.getTime() + 210_000;
      return after < lastMs ? new Date(after.getTime() + 70_000) : null;
    };
    await client
      .within('app/')
      .schedule('s')
      .run(({ time }) => times.push(lastMs - time), { next });
    assert.deepEqual(times, [140_000, 70_000, 0]);
    const schedule = client.schedule('s');
    await assert.rejects(schedule.run(assert.fail, { next: (after) => after }), /later than its/);
    for (const options of [undefined, { everyMs: 1, next }])
      await assert.rejects(schedule.run(assert.fail, options), /either everyMs or next/);
  },
  300_000,
);

for (const fault of MEMBER_FAULTS) {
  scenario(`fenced ticks never go back: leader ${fault}`, 3, async (cluster) => {
    const [ticks, counted] = [[], []];
    let isFrozen = false;
    const work = async (tick, { client, host, sleep }) => {
      if (ticks.length === 8 && !isFrozen) host.bill(8_000_000);
      isFrozen ||= ticks.length === 8;
      await sleep(200);
      const { succeeded, revision } = await client.kv.txn({
        if: [tick.isHeld],
        then: [put('k', '')],
      });
      if (succeeded) counted.push({ ...tick, revision });
    };
    for (const name of ['a', 'b', 'c']) await startRunner(cluster, name, ticks, { work });
    await cluster.until(() => ticks.length === 2);
    cluster.inject(cluster.leader(), fault, 4000);
    await cluster.until(() => counted.length >= 20);
    counted.sort((a, b) => a.revision - b.revision);
    assert.ok(counted.at(-1).token > counted[0].token);
    for (const [i, { time, token }] of counted.slice(1).entries()) {
      assert.ok(token >= counted[i].token);
      assert.ok(token > counted[i].token ? time >= counted[i].time : time > counted[i].time);
    }
  });
}
