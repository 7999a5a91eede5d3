// How the plan of a replacement is stored.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RepairWorld } from '../../../test/doubles/repair-world.js';
import { readPlan, removePlan, writePlan } from './replacement-plan.js';

const PLAN = { clusterId: '1', memberId: 'a', wasVoter: true, donorUrls: ['http://b:2380'] };
const PATH = '/data/member/repair';

function worldWithPlan() {
  const world = new RepairWorld();
  world.disk.makeDirectory(world.paths.memberDir);
  writePlan(world.disk, world.paths, PLAN);
  return world;
}

test('a plan is read back until it is durably removed', () => {
  const { disk, paths, changes } = worldWithPlan();
  assert.deepEqual(readPlan(disk, paths), PLAN);
  removePlan(disk, paths);
  assert.equal(readPlan(disk, paths), undefined);
  assert.deepEqual(changes.slice(-2), [`remove ${PATH}`, 'sync /data/member']);
});

test('a damaged plan is not mistaken for a missing one', () => {
  const world = worldWithPlan();
  const text = world.read(PATH).toString();
  for (const damaged of ['', '\n0\n', text.replace('"a"', '"b"'), text.split('\n')[0]]) {
    world.write(PATH, damaged);
    assert.match(readPlan(world.disk, world.paths), /is damaged itself/);
  }
});
