// Three built members that are killed, stopped, cut off, filled up and replaced while many clients
// write through all of them, two watchers see everything, and readers look for old answers.
//
// Judged at the end: every acknowledged write is there at its revision and once; both watchers were
// told exactly the final history, one of them resuming again and again at another member. After
// each scene all members serve and have one hash at one revision.

import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import {
  encodeMemberAddRequest,
  encodeMemberRemoveRequest,
  newMemberAddRequest,
  newMemberRemoveRequest,
} from '../../src/wire/gen/etcdserverpb.js';
import { statusOf } from '../harness/cluster-processes.js';
import { type CallResult, GrpcConnection } from '../harness/protocols/grpc-call.js';
import type { MemberProcess } from '../harness/member-process.js';
import { FireWorld, fillDisk, makeRoom } from './fire-world.js';
import { enterOwnNamespaces } from '../harness/own-namespaces.js';
import { requireTool } from '../harness/required-tools.js';

const hasNamespaces = enterOwnNamespaces();
/** Acknowledged in each situation before the next. */
const WRITES = 500;
const ENDS_MS = 30_000;
/** Only scenes whose names match. */
const CHOSEN = new RegExp(process.env.FIRE_SCENES ?? '');

type Scene = (world: FireWorld) => Promise<void>;

async function killEach({ cluster, clients }: FireWorld): Promise<void> {
  for (const member of cluster.members) {
    await member.kill9();
    await clients.goOn(WRITES);
    member.spawn();
    await member.untilServing();
  }
}

async function killAll({ cluster, clients }: FireWorld): Promise<void> {
  await clients.goOn(WRITES);
  await cluster.kill9();
  await cluster.start();
  await clients.goOn(WRITES);
}

/** Longer than an election: others have the word, and it must not act as if it had it still. */
async function stopLeader(world: FireWorld): Promise<void> {
  const leader = await world.leader();
  const elected = world.clients.untilNewLeader();
  signal(leader, 'SIGSTOP');
  await elected;
  await world.clients.goOn(WRITES);
  signal(leader, 'SIGCONT');
  await world.clients.goOn(WRITES);
}

/** It has not heard of the others' election, and must not answer as if there was none. */
async function wakeAlone(world: FireWorld): Promise<void> {
  const { clients } = world;
  const leader = await world.leader();
  const others = await world.followers();
  const links = others.flatMap((other) => [[leader, other] as const, [other, leader] as const]);
  const elected = clients.untilNewLeader();
  await world.without(links, async () => {
    signal(leader, 'SIGSTOP');
    await elected;
    await clients.goOn(WRITES);
    signal(leader, 'SIGCONT');
    await clients.goOn(2 * WRITES);
  });
}

/** The leader is alone; it hears nobody; nobody hears it; one of two followers does not. */
async function cutLinks(world: FireWorld): Promise<void> {
  const { clients } = world;
  for (const [sends, hears] of [
    [false, false],
    [true, false],
    [false, true],
  ] as const) {
    const leader = await world.leader();
    const others = await world.followers();
    const from = sends ? [] : others.map((other) => [leader, other] as const);
    const to = hears ? [] : others.map((other) => [other, leader] as const);
    const elected = clients.untilNewLeader();
    await world.without([...from, ...to], async () => {
      await elected;
      await clients.goOn(WRITES);
    });
    await world.settled();
  }
  const leader = await world.leader();
  const [deaf = assert.fail()] = await world.followers();
  await world.without([[leader, deaf]], () => clients.goOn(2 * WRITES));
}

async function fillUp({ cluster, clients }: FireWorld): Promise<void> {
  const member = cluster.members.at(-1) ?? assert.fail();
  fillDisk(member.dataDir);
  const { code } = await member.ended(ENDS_MS);
  assert.equal(code, 1);
  assert.match(member.logText.trimEnd().split('\n').at(-1) ?? '', /ENOSPC/);
  await clients.goOn(WRITES);
  makeRoom(member.dataDir);
  member.spawn();
  await member.untilServing();
}

/** Its data is gone: it cannot come back as itself, and joins as a new member at its old address. */
async function replace({ cluster, clients }: FireWorld): Promise<void> {
  const [member = assert.fail(), survivor = assert.fail()] = cluster.members;
  const id = (await statusOf(member)).header?.memberId ?? 0n;
  await member.kill9();
  rmSync(join(member.dataDir, 'member'), { recursive: true });
  await clients.goOn(WRITES);
  const remove = encodeMemberRemoveRequest(newMemberRemoveRequest({ id }));
  await change(survivor, 'MemberRemove', remove);
  const add = encodeMemberAddRequest(newMemberAddRequest({ peerUrls: [member.peerUrl] }));
  await change(survivor, 'MemberAdd', add);
  await clients.goOn(WRITES);
  member.spawn(['--initial-cluster-state=existing']);
  await member.untilServing();
}

/** Stopped until the leader has dropped what it would need. */
async function starve(world: FireWorld): Promise<void> {
  const [slow = assert.fail()] = await world.followers();
  const before = slow.logBytes;
  signal(slow, 'SIGSTOP');
  await world.clients.goOn(10 * WRITES);
  signal(slow, 'SIGCONT');
  await slow.untilLogged(/snapshot/, ENDS_MS, before);
}

/** Refused until the others have been connected for five seconds. */
async function change(member: MemberProcess, call: string, request: Uint8Array): Promise<void> {
  const connection = new GrpcConnection(member.clientUrl);
  let answer: CallResult;
  do {
    answer = await connection.unary(`/etcdserverpb.Cluster/${call}`, request);
  } while (answer.message === 'etcdserver: unhealthy cluster');
  connection.close();
  assert.equal(answer.code, 0, `${call}: ${answer.message}`);
}

function signal(member: MemberProcess, name: NodeJS.Signals): void {
  process.kill(member.pid ?? assert.fail(`${member.name} does not run`), name);
}

const SCENES: readonly (readonly [name: string, scene: Scene])[] = [
  ['kill -9 of each member in turn', killEach],
  ['kill -9 of all at once', killAll],
  ['the leader stops for longer than an election', stopLeader],
  ['a slow follower needs a snapshot', starve],
  ['a member whose data is gone joins as a new one', replace],
];
const SCENES_IN_NAMESPACES: typeof SCENES = [
  ['a leader wakes up alone', wakeAlone],
  ['links that are cut, one way and both ways', cutLinks],
  ['a full disk', fillUp],
];

test('three members under fire lose nothing and lie to nobody', async (t: TestContext) => {
  const begunMs = Date.now();
  const world = await FireWorld.start(t, hasNamespaces);
  const { clients } = world;
  let longestMs = 0;
  await clients.goOn(WRITES);
  const scenes = [...SCENES, ...(hasNamespaces ? SCENES_IN_NAMESPACES : [])];
  assert.ok(
    scenes.some(([name]) => CHOSEN.test(name)),
    'FIRE_SCENES matches no scene',
  );
  if (requireTool('namespaces', hasNamespaces)) {
    console.log(`no namespaces here: ${SCENES_IN_NAMESPACES.length} scenes are left out`);
  }
  for (const [name, scene] of scenes.filter(([name]) => CHOSEN.test(name))) {
    const startMs = Date.now();
    const before = clients.acknowledged.size;
    await scene(world);
    await world.settled();
    const silenceMs = clients.takeSilenceMs();
    longestMs = Math.max(longestMs, silenceMs);
    const writes = clients.acknowledged.size - before;
    console.log(`${name}: ${writes} writes in ${Date.now() - startMs} ms, silence ${silenceMs} ms`);
  }
  const seconds = (Date.now() - begunMs) / 1000;
  const events = await world.judged();
  const writes = clients.acknowledged.size;
  console.log(
    `fire: ${writes} writes acknowledged and there, ${Math.round(writes / seconds)} a second; ` +
      `${clients.terms.size - 1} leader changes; ${events} events watched, ${clients.reads} reads ` +
      `checked; at most ${longestMs} ms without an acknowledged write`,
  );
  if (process.env.FIRE_REFUSALS !== undefined) console.log(clients.refusals);
});
