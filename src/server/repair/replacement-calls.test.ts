// A damaged member adds its successor only after a removal that it has requested itself.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RepairWorld, urlOf } from '../../../test/doubles/repair-world.js';
import { DiskError } from '../../host/host.js';
import { DonorClient } from './donor-client.js';
import { REMOVED } from './protocol.js';
import { ReplacementCalls } from './replacement-calls.js';

/** `run` returns the saved plans, the requests and the result in their order. */
function setUp(removal, response, onSave = () => undefined) {
  const world = new RepairWorld();
  const events = [];
  for (const operation of ['add', 'remove'])
    world.responders[operation] = ({ memberId, isUnconfirmed }) => {
      events.push(`${operation} ${memberId}${isUnconfirmed ? ' unconfirmed' : ''}`);
      return response;
    };
  const donor = new DonorClient(world.ports, [urlOf('b')], { memberId: 'a' });
  const calls = new ReplacementCalls(donor, { memberId: 'a', removal }, (plan) => {
    onSave(plan);
    events.push(`save ${plan.memberId} ${plan.removal}`);
  });
  const call = {
    succeeded: ({ members }) => events.push(members ? `${members.length} members` : 'ok'),
    failed: (reason, isFinal) => events.push(`${isFinal ? 'final' : 'retry'}: ${reason}`),
  };
  const run = (method, argument) => {
    calls[method](argument, call);
    world.drain();
    return events.splice(0);
  };
  return { world, calls, call, run };
}

const refusal = (body) => ({ status: 409, body });

test('the recorded removal decides whether a successor is added', () => {
  for (const [removal, response, expected] of [
    ['pending', {}, [`final: ${REMOVED}`]],
    ['requested', {}, ['add a unconfirmed', 'ok']],
    ['requested', refusal(REMOVED), ['add a unconfirmed', `final: ${REMOVED}`]],
    ['done', {}, ['add a', 'ok']],
    ['done', refusal('no'), ['add a', 'retry: http://b:2380: no']],
    [undefined, {}, ['add a', 'ok']],
  ])
    assert.deepEqual(setUp(removal, response).run('addLearner', [urlOf('a')]), expected);
});

test('a removal is recorded before the request and after the response', () => {
  for (const [response, end, addition] of [
    [{}, ['save d done', 'ok'], 'add d'],
    [refusal('no'), ['retry: http://b:2380: no'], 'add d unconfirmed'],
  ]) {
    const { run } = setUp('pending', response);
    assert.deepEqual(run('remove', 0xdn), ['save d requested', 'remove d', ...end]);
    assert.equal(run('addLearner', [])[0], addition);
  }
});

test('a removal that cannot be recorded is not requested', () => {
  const failing = (error) => setUp('pending', {}, () => assert.fail(error));
  const full = new DiskError('ENOSPC', 'write', '/plan');
  assert.deepEqual(failing(full).run('remove', 0xan), [`final: ${full.message}`]);
  assert.throws(() => failing(new TypeError('bug')).run('remove', 0xan), TypeError);
});

test('the member list comes from the donor', () => {
  const { world, calls, call, run } = setUp('pending');
  calls.list(true, call);
  calls.close();
  world.drain();
  assert.deepEqual(run('list'), ['3 members']);
  world.responders.list = () => ({ body: '?' });
  assert.deepEqual(run('list'), ['retry: invalid member list']);
  world.responders.list = () => refusal('no');
  assert.deepEqual(run('list'), ['retry: http://b:2380: no']);
});
