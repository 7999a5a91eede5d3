// The built server, killed with SIGKILL many times: under load, and while it starts. After
// each kill the next start must hold every put that was acknowledged, at its revision and with its
// value, and nothing that was never sent; at the end all of them are read once more.
//
// SEED chooses the moments, KILL_COUNT how many. The log is cut, snapshots are taken and old
// segments go while this runs. A killed process leaves the page cache of the system: what a power
// failure would take is proved by proof-of-sync.test.ts and by the simulation.

import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { createPrng, type Prng } from '../../src/host/prng.js';
import {
  decodeRangeResponse,
  encodeRangeRequest,
  newRangeRequest,
} from '../../src/wire/gen/etcdserverpb.js';
import { GrpcConnection } from '../harness/protocols/grpc-call.js';
import type { MemberProcess } from '../harness/member-process.js';
import { type Acknowledged, PutLoad, valueOf } from './put-load.js';
import { newMember } from '../harness/built-server.js';
import { countFrom, SEED } from '../harness/run-settings.js';

const KILLS = countFrom('KILL_COUNT', 30, { deep: 100 });
const MEMBERS = 3;
/** Acknowledged before a kill under load. */
const PUTS_MIN = 10;
const LOAD_MS_MAX = 300;
const BOOT_MS_MAX = 1000;

/** Everything that one load was promised. */
interface Promised {
  readonly name: string;
  readonly acknowledged: readonly Acknowledged[];
}

interface Counts {
  load: number;
  boot: number;
  acknowledged: number;
  unacknowledged: number;
}

test(`${KILLS} times kill -9, and nothing acknowledged is lost`, async (t) => {
  // Several at once: a start is mostly the start of a process, which has idle moments.
  const parts = await Promise.all(
    Array.from({ length: MEMBERS }, (_, i) => killedOften(t, SEED + i, Math.ceil(KILLS / MEMBERS))),
  );
  const sum = (field: keyof Counts): number => parts.reduce((all, part) => all + part[field], 0);
  console.log(
    `kill -9: ${sum('load')} under load, ${sum('boot')} during a start; ${sum('acknowledged')} ` +
      `acknowledged puts, all there; ${sum('unacknowledged')} unanswered ones were kept too`,
  );
  assert.ok(sum('load') + sum('boot') >= KILLS);
  assert.ok(sum('acknowledged') >= sum('load') * PUTS_MIN);
});

/** One member on one directory. */
async function killedOften(t: TestContext, seed: number, kills: number): Promise<Counts> {
  const random = createPrng(seed);
  const member = newMember(t, { flags: ['--snapshot-count=1000', '--max-wals=1'] });
  await member.choosePorts();
  const loads: Promised[] = [];
  const counts: Counts = { load: 0, boot: 0, acknowledged: 0, unacknowledged: 0 };
  let unread: Promised[] = [];
  while (counts.load + counts.boot < kills) {
    member.spawn();
    if (random.below(4) === 0) {
      await pause(random.below(BOOT_MS_MAX));
      assert.ok(member.isRunning, `it ended by itself\n${member.logText.slice(-3000)}`);
      await member.kill9();
      counts.boot += 1;
      continue;
    }
    await member.untilServing();
    for (const load of unread) counts.unacknowledged += await verify(member, load);
    unread = [await killedUnderLoad(member, random, `load-${counts.load}`)];
    loads.push(...unread);
    counts.load += 1;
  }
  await member.start();
  for (const load of loads) {
    await verify(member, load);
    counts.acknowledged += load.acknowledged.length;
  }
  return counts;
}

/** The kill comes at a random moment after the first answers. */
async function killedUnderLoad(
  member: MemberProcess,
  random: Prng,
  name: string,
): Promise<Promised> {
  const load = new PutLoad(member.clientUrl, {
    name,
    connections: 6,
    lanes: 1 + random.below(6),
    // Now and then a long one, so that writes cross pages and sectors, and the log is cut.
    valueBytes: (count) => (count % 10 === 9 ? 60_000 : 20 + (count % 7) * 60),
  });
  await load.untilAcknowledged(PUTS_MIN + random.below(30));
  await pause(random.below(LOAD_MS_MAX));
  await member.kill9();
  await load.ended();
  assert.deepEqual(load.refusals, []);
  return { name, acknowledged: load.acknowledged };
}

/** Returns how many keys are there whose answer never came. */
async function verify(member: MemberProcess, load: Promised): Promise<number> {
  const found = await readAll(member, load.name);
  for (const { key, revision } of load.acknowledged) {
    assert.equal(found.get(key), revision, `${key} was acknowledged at revision ${revision}`);
  }
  return found.size - load.acknowledged.length;
}

/** Revisions of a load's keys; the values are compared on the way. */
async function readAll(member: MemberProcess, name: string): Promise<Map<string, number>> {
  const connection = new GrpcConnection(member.clientUrl);
  // '0' is the character behind '/'.
  const request = newRangeRequest({ key: `${name}/`, rangeEnd: `${name}0` });
  const answer = await connection.unary('/etcdserverpb.KV/Range', encodeRangeRequest(request));
  connection.close();
  assert.equal(answer.code, 0, answer.message);
  const { kvs } = decodeRangeResponse(answer.messages[0] ?? assert.fail('no response'));
  const found = new Map<string, number>();
  for (const { key, value, modRevision, version } of kvs) {
    assert.ok(valueOf(key).equals(value), `${key} has another value`);
    assert.equal(Number(version), 1, `${key} was put once`);
    found.set(key, Number(modRevision));
  }
  return found;
}
