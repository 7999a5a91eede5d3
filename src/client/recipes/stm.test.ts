// The pauses between the attempts of `stm`, on virtual time.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { withMember } from '../../../test/harness/virtual/single-member.js';
import { Client } from '../client.js';

const ATTEMPTS = 12;
/** A lone call pauses for at most 30 commits, and a commit takes less than 4 ms here. */
const LONE_PAUSE_MS_MAX = 120;

/** A process that always draws the longest pause. */
function newProcess(cluster, name) {
  const random = { below: (end) => end - 1, u32: () => 1 };
  const host = { ...cluster.newHost(name), random };
  return () => new Client({ endpoints: cluster.leader().endpoint, host });
}

/** The last pause of a call that loses every attempt. */
async function lastPauseMs(cluster, client, key = 'k') {
  let endedMs = 0;
  let pauseMs = 0;
  const lose = async (stm) => {
    pauseMs = cluster.nowMs - endedMs;
    await stm.get(key);
    await client.kv.put(key, 'rival');
    stm.put(key, 'own');
    endedMs = cluster.nowMs;
  };
  await assert.rejects(client.stm(lose, { attemptsMax: ATTEMPTS }), { reason: 'conflict' });
  return pauseMs;
}

test('pauses grow with the pausing calls of a process, and shrink when those have ended', () =>
  withMember(async (cluster) => {
    const newClient = newProcess(cluster, 'crowded');
    const clients = Array.from({ length: 10 }, newClient);
    const elsewhere = newProcess(cluster, 'quiet')();
    const [elsewhereMs, ...crowdMs] = await Promise.all(
      [elsewhere, ...clients].map((client, i) => lastPauseMs(cluster, client, `k${i}`)),
    );
    assert.ok(Math.max(...crowdMs) >= 500, `${crowdMs} ms in a crowd`);
    assert.ok(elsewhereMs < LONE_PAUSE_MS_MAX, `${elsewhereMs} ms in another process`);
    const loneMs = await lastPauseMs(cluster, clients[0]);
    assert.ok(loneMs < LONE_PAUSE_MS_MAX, `${loneMs} ms after the crowd`);
  }));
