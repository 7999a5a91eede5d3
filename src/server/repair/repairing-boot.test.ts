// When a boot starts a repair, and how it resumes the plan of a replacement.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  databaseOf,
  ENTRIES,
  memberOf,
  membersOf,
  RepairWorld,
  urlOf,
} from '../../../test/doubles/repair-world.js';
import { PATHS, segmentOf, segmentPath } from '../../../test/doubles/salvage-world.js';
import { newMemberMetrics } from '../metrics/metrics.js';
import { announcementOf, REMOVAL_UNKNOWN } from './protocol.js';
import { RepairingBoot } from './repairing-boot.js';
import { planPath, readPlan, writePlan } from '../examination/replacement-plan.js';

const DATABASE = await databaseOf(ENTRIES, (backend) =>
  backend.put('members', 'b', Buffer.from('{"id":11}')),
);
const PLAN = { clusterId: '1', memberId: 'a', wasVoter: true, donorUrls: [urlOf('b')] };
const REPAIRED = 'repaired the data directory; check the disk';

class Stage extends RepairWorld {
  database = DATABASE;
  announcements = [];
  results = [];
  metrics = newMemberMetrics();

  constructor(options, database = Buffer.alloc(16_384, 1)) {
    super(options);
    this.write(PATHS.dbPath, database);
    this.write(segmentPath(), segmentOf([{ snapshot: 0, term: 0 }, ...ENTRIES, { commit: 5 }]));
    const change = (next) => (request) => {
      this.members = next(request);
      return this.memberList();
    };
    this.responders.remove = change(() => membersOf('bc'));
    this.responders.add = change(({ peerUrls }) => [
      ...this.members,
      { ...memberOf('D'), name: '', clientUrls: [], peerUrls },
    ]);
    this.responders.version = ({ to }) =>
      'bc'.includes(to) ? { body: '{"etcdserver":"3.7.0","etcdcluster":"3.7.0"}' } : undefined;
    const announce = (text, isLive) => isLive && this.announcements.push(text);
    this.boot = new RepairingBoot(
      { ...this.ports, metrics: this.metrics, announce, onFatal: assert.fail, onLogLoaded() {} },
      (refusal, booted) => this.results.push({ ...refusal, id: booted?.localId }),
    );
  }

  withPlan(fields) {
    writePlan(this.disk, PATHS, { ...PLAN, removal: 'pending', movesTo: 'damaged-1', ...fields });
    return this;
  }

  run() {
    this.boot.start();
    this.time.runUntil(() => this.results.length > 0);
    assert.equal(this.results.length, 1);
    return this.results[0];
  }

  /** Returns whether a repair was logged, and the metric of repairs. */
  complete() {
    this.boot.complete();
    return [this.lines.includes(REPAIRED), this.metrics.storage.repairs.value];
  }
}

test('an intact member boots without a request', () => {
  const stage = new Stage({ autoRepair: true }, DATABASE);
  assert.deepEqual([stage.run(), stage.announcements], [{ id: 0xan }, []]);
  assert.deepEqual(stage.complete(), [false, 0]);
  assert.equal(stage.boot.memberOptions, stage.member);
});

test('a refusal for another reason than damage is passed on', () => {
  const stage = new Stage({ autoRepair: true }, DATABASE);
  stage.write(`${PATHS.memberDir}/start-refused`, 'another history');
  const { message, remedy } = stage.run();
  assert.match(message, /stopped itself/);
  assert.equal(remedy, undefined);
});

test('damage is repaired only with --auto-repair, and never for a forced cluster', () => {
  for (const [options, remedy] of [
    [{ autoRepair: false }, /start this one with --auto-repair/],
    [{ autoRepair: true, forceNewCluster: true }, /cannot proceed: --force-new-cluster is set/],
    [{ autoRepair: true, initialCluster: new Map() }, /cannot proceed: no other member is known/],
  ]) {
    const stage = new Stage(options);
    assert.match(stage.run().remedy, remedy);
    assert.deepEqual([stage.requests, stage.changes], [[], []]);
  }
});

test('a member keeps its ID after the repair of its database', () => {
  const stage = new Stage({ autoRepair: true });
  assert.deepEqual(stage.run(), { id: 0xan });
  assert.deepEqual(stage.announcements, [
    announcementOf(stage.host.crypto, stage.sent('check')[0].token),
  ]);
  assert.deepEqual(stage.complete(), [true, 1]);
});

test('one start makes at most three repairs', async () => {
  const stage = new Stage({ autoRepair: true });
  stage.database = await databaseOf(ENTRIES, (backend) =>
    backend.put('lease', 'x', Uint8Array.of(0xff)),
  );
  assert.match(stage.run().remedy, /the repaired files are damaged again/);
  assert.equal(stage.sent('open').length, 3);
});

test('a plan moves the old files and replaces the member, even without the flag', () => {
  for (const [fields, url] of [
    [{ wasVoter: true }, urlOf('a')],
    [{ wasVoter: false, peerUrls: [urlOf('stored')] }, urlOf('stored')],
  ]) {
    const stage = new Stage({ autoRepair: false }).withPlan(fields);
    stage.members[0].peerUrls = [url];
    assert.deepEqual(stage.run(), { id: 0xdn });
    assert.equal(stage.files(`${PATHS.memberDir}/damaged-1`).length, 2);
    assert.deepEqual(readPlan(stage.disk, PATHS), { ...PLAN, ...fields, removal: 'done' });
    const [{ peerUrls, token }] = stage.sent('add');
    assert.deepEqual(
      [peerUrls, stage.announcements],
      [[url], [announcementOf(stage.host.crypto, token)]],
    );
    assert.deepEqual(
      stage.boot.memberOptions.join?.endpoints,
      fields.wasVoter ? PLAN.donorUrls : undefined,
    );
    assert.deepEqual(stage.complete(), [true, 1]);
    assert.equal(readPlan(stage.disk, PATHS), undefined);
  }
});

test('the files of a successor are not moved again', () => {
  const stage = new Stage({}, DATABASE).withPlan({ movesTo: undefined, removal: 'done' });
  assert.deepEqual(stage.run(), { id: 0xan });
  assert.deepEqual(stage.complete(), [true, 0]);
});

test('a replacement that fails says how it continues, and keeps its plan', () => {
  for (const [members, expected] of [
    ['bc', /^this member was removed .* It stays out.*undefined$/],
    ['abcDE', /--max-learners is 1.*continues at its next start/],
  ]) {
    const stage = new Stage({ learnersMax: 1 }).withPlan();
    stage.members = membersOf(members);
    const { message, remedy } = stage.run();
    assert.match(`${message} ${remedy}`, expected);
    assert.deepEqual(readPlan(stage.disk, PATHS), { ...PLAN, removal: 'pending' });
  }
});

test('a member stays out if no donor knows who removed it', () => {
  const stage = new Stage().withPlan({ removal: 'requested' });
  stage.members = membersOf('bc');
  stage.responders.add = () => ({ status: 503, body: REMOVAL_UNKNOWN });
  assert.match(stage.run().message, /^the log no longer shows .* It stays out.*member join/);
});

test('a plan that cannot be read or carried out refuses the start', () => {
  for (const [prepare, expected] of [
    [(stage) => stage.write(planPath(PATHS), '?'), /damaged itself/],
    [(stage) => stage.failOn('stat', /repair$/, 'EIO'), /member\/repair/],
    [(stage) => stage.failOn('open', /repair$/, 'EACCES'), /member\/repair/],
    [(stage) => stage.failOn('stat', /damaged-1/, 'EACCES'), /damaged-1/],
    [(stage) => stage.failOn('stat', /^\/data/, 'EACCES'), /^(?!.*member\/repair)/],
  ]) {
    const stage = new Stage({}, DATABASE).withPlan();
    prepare(stage);
    assert.match(stage.run().message, expected);
    stage.drain();
    assert.deepEqual([stage.requests, stage.results.length], [[], 1]);
  }
});

test('a canceled boot or repair reports nothing', () => {
  for (const isRepairing of [false, true]) {
    const stage = new Stage({ autoRepair: true });
    stage.boot.start();
    if (isRepairing) stage.time.runUntil(() => stage.requests.length > 0);
    stage.boot.cancel();
    stage.drain();
    assert.deepEqual([stage.results, stage.openFiles.size], [[], 0]);
  }
});
