// Whatever a crash alone leaves, of etcd-ts or of Go etcd, etcd-ts starts from it if Go etcd does.
//
// Each directory is a learner's. Both programs get a copy of it, without --initial-cluster, and must then
// serve the keys of the voter, which is Go etcd.

import assert from 'node:assert/strict';
import { closeSync, cpSync, openSync, renameSync, rmSync, writeSync } from 'node:fs';
import { basename, join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { createPrng } from '../../../../src/host/prng.js';
import { RecordEncoder } from '../../../../src/storage/wal/wal-record.js';
import { parseSegmentName } from '../../../../src/storage/wal/wal-segments.js';
import { encodeMessage, MessageType, newMessage } from '../../../../src/wire/gen/raftpb.js';
import { newMember, OUR_ETCD } from '../../../harness/built-server.js';
import { etcdctlAt } from '../../../harness/cluster-processes.js';
import {
  EPISODES,
  type Episode,
  LEARNER,
  LearnerSweep,
  VOTER,
} from '../../../harness/crashes/learner-sweep.js';
import { replay, segmentPaths } from '../../../harness/disks/data-directory.js';
import { eventually, until } from '../../../harness/eventually.js';
import { temporaryFolder } from '../../../harness/folders.js';
import { GO_ETCD, skip } from '../../../harness/go-etcd.js';
import type { MemberProcess } from '../../../harness/member-process.js';
import { countFrom, SEED } from '../../../harness/run-settings.js';
import { writeOut } from './written-drive.js';

const SAMPLES = countFrom('STARTS_SAMPLES', 2, { deep: 12 });
const FLAGS = ['--heartbeat-interval=10', '--election-timeout=100', '--max-learners=2'];
const GO_SEGMENT_BYTES = 64_000_000;

class Pair {
  readonly folder: string;
  readonly voter: MemberProcess;
  readonly learner: MemberProcess;
  private marks = 0;

  constructor(t: TestContext) {
    this.folder = temporaryFolder(t, 'starts');
    [this.voter, this.learner] = [VOTER, LEARNER].map((name) => {
      const dataDir = join(this.folder, name);
      return newMember(t, { binary: GO_ETCD, name, dataDir, flags: FLAGS, discovery: [] });
    });
  }

  async choosePorts(): Promise<this> {
    for (const member of [this.voter, this.learner]) await member.choosePorts();
    return this;
  }

  /** Runs the episode on virtual time, and gives the voter its directory. */
  sweep(episode: Episode) {
    const peerUrlOf = (name: string) => (name === VOTER ? this.voter : this.learner).peerUrl;
    const sweep = new LearnerSweep({ episode, seed: SEED, isStop: () => true, peerUrlOf });
    const remains = sweep.run();
    const afterCatchUp = sweep.judge(remains.at(-1));
    writeOut(sweep.voterDrive, '/data', this.voter.dataDir);
    return { sweep, remains, afterCatchUp };
  }

  /** After its restart, the voter no longer knows how far the learner had come. */
  async reset(): Promise<void> {
    await Promise.all([this.voter.kill9(), this.learner.kill9()]);
    rmSync(this.learner.dataDir, { recursive: true, force: true });
    await this.voter.start();
  }

  /** Returns false if the program exits. */
  async serves(binary: string, write: (dataDir: string) => void): Promise<boolean> {
    const { voter, learner } = this;
    await this.reset();
    write(learner.dataDir);
    await eventually(() =>
      post(voter, 'put', { key: btoa('mark'), value: btoa(`${++this.marks}`) }),
    );
    const keys = await keysOf(voter);
    learner.useBinary(binary);
    learner.spawn();
    await until(async () => !learner.isRunning || (await keysOf(learner).catch(() => '')) === keys);
    return learner.isRunning;
  }

  /** Returns whether Go etcd starts. */
  async judge(where: string, write: (dataDir: string) => void): Promise<boolean> {
    if (!(await this.serves(GO_ETCD, write))) return false;
    assert.ok(await this.serves(OUR_ETCD, write), `${where}\n${this.lastLines()}`);
    return true;
  }

  /** Kills the learner, and judges its directory. */
  async judgeLearner(where: string): Promise<boolean> {
    const copy = join(this.folder, 'copy');
    await this.learner.kill9();
    rmSync(copy, { recursive: true, force: true });
    renameSync(this.learner.dataDir, copy);
    return this.judge(where, (dataDir) => cpSync(copy, dataDir, { recursive: true }));
  }

  lastLines(): string {
    return this.learner.logText.slice(-3000);
  }
}

async function post(member: MemberProcess, method: string, request: object) {
  const options = {
    method: 'POST',
    body: JSON.stringify(request),
    signal: AbortSignal.timeout(5000),
  };
  const response = await fetch(`${member.clientUrl}/v3/kv/${method}`, options);
  assert.equal(response.status, 200);
  return response.json();
}

/** A learner serves only serializable reads. */
async function keysOf(member: MemberProcess): Promise<string> {
  const { kvs } = await post(member, 'range', {
    key: 'AA==',
    range_end: 'AA==',
    serializable: true,
  });
  return kvs.map((kv) => `${kv.key} ${kv.value} ${kv.mod_revision}`).join();
}

for (const episode of EPISODES)
  test(`both programs start after crashes of etcd-ts during ${episode}`, { skip }, async (t) => {
    const pair = await new Pair(t).choosePorts();
    const { remains, afterCatchUp } = pair.sweep(episode);
    const prng = createPrng(SEED).stream(episode);
    const sample = Array.from({ length: SAMPLES }, () => remains[prng.below(remains.length)]);
    if (episode.startsWith('a join')) sample.push(remains[0]);
    if (episode.endsWith('snapshot')) sample.push(afterCatchUp);
    for (const { where, drive } of sample) {
      const isStarted = await pair.judge(where, (dataDir) => writeOut(drive, '/data', dataDir));
      assert.ok(isStarted, `Go etcd does not start: ${where}\n${pair.lastLines()}`);
    }
  });

test('etcd-ts starts after kills of Go etcd in a join and a downgrade', { skip }, async (t) => {
  const pair = await new Pair(t).choosePorts();
  const { voter, learner } = pair;
  voter.lastingFlags.push('--snapshot-count=5', '--snapshot-catchup-entries=1');
  await voter.start();
  for (let i = 0; i < 20; i++) await post(voter, 'put', { key: btoa(`k${i}`) });
  await etcdctlAt(
    voter.clientUrl,
    'member',
    'add',
    LEARNER,
    '--learner',
    `--peer-urls=${learner.peerUrl}`,
  );
  const initialCluster = `--initial-cluster=${VOTER}=${voter.peerUrl},${LEARNER}=${learner.peerUrl}`;
  const killAt = async (line: RegExp, begin: () => unknown): Promise<boolean> => {
    const { logBytes } = learner;
    const begun = begin();
    await until(() => line.test(learner.logFrom(logBytes)), 1);
    await learner.kill9();
    await begun;
    return pair.judgeLearner(`killed at ${line}`);
  };
  const results: boolean[] = [];
  for (const line of [
    /starting local member/,
    /receiving database snapshot/,
    /applying snapshot/,
  ]) {
    await pair.reset();
    learner.useBinary(GO_ETCD);
    results.push(
      await killAt(line, () => learner.spawn([initialCluster, '--initial-cluster-state=existing'])),
    );
  }
  await learner.kill9();
  learner.useBinary(GO_ETCD);
  learner.spawn();
  await eventually(() => keysOf(learner));
  results.push(
    await killAt(/forcing snapshot/, () =>
      etcdctlAt(voter.clientUrl, 'downgrade', 'enable', '3.6'),
    ),
  );
  console.log(`Go etcd starts: ${results}`);
  assert.ok(results.includes(true));
});

test('etcd-ts starts after Go etcd has named a segment below a received snapshot', {
  skip,
}, async (t) => {
  const pair = await new Pair(t).choosePorts();
  const { learner } = pair;
  const { sweep, remains } = pair.sweep('a received snapshot');
  const { drive } = remains.find((one) => sweep.replayOf(one.drive).snapshot.index > 0);
  writeOut(drive, '/data', learner.dataDir);
  const { snapshot, hardState, end, nodeId, clusterId } = replay(learner.dataDir);
  const encoder = new RecordEncoder({ crc: end.crc, capacityBytes: GO_SEGMENT_BYTES + 4096 });
  while (encoder.end < GO_SEGMENT_BYTES) encoder.state(hardState);
  const file = openSync(segmentPaths(learner.dataDir).at(-1), 'r+');
  writeSync(file, encoder.bytes, 0, encoder.end, end.positionBytes);
  closeSync(file);

  // A new term makes Go etcd write to the full segment, without an entry.
  learner.spawn();
  const [from] = snapshot.confState.voters;
  const heartbeat = newMessage({
    type: MessageType.heartbeat,
    from,
    to: nodeId,
    term: hardState.term + 1,
  });
  const headers = { 'X-Etcd-Cluster-ID': clusterId.toString(16), 'X-Server-Version': '3.7.0' };
  await eventually(() =>
    fetch(`${learner.peerUrl}/raft`, { method: 'POST', headers, body: encodeMessage(heartbeat) }),
  );
  await learner.untilLogged(/created a new WAL segment/, 120_000);
  const { index } = parseSegmentName(basename(segmentPaths(learner.dataDir).at(-1)));
  assert.ok(index <= snapshot.index);
  assert.ok(await pair.judgeLearner(`segment at ${index}`), pair.lastLines());
});
