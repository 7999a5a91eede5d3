// The boundaries of the forecast.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { WaitForecast } from './wait-forecast.js';

const SECOND_US = 1_000_000;
const START_US = 50 * SECOND_US;

/** A backlog that has lasted one second for each of `rates`. */
function after(...rates) {
  const forecast = new WaitForecast();
  let nowUs = START_US;
  assert.equal(forecast.onQueued(nowUs, true), true);
  for (const rate of rates) {
    for (let i = 0; i < rate; i++) forecast.onApplied();
    forecast.tick(nowUs + SECOND_US - 1);
    nowUs += SECOND_US;
    forecast.tick(nowUs);
    assert.equal(forecast.onQueued(nowUs, false), false);
  }
  const rejects = (count, seconds, laterUs = 0, isFirst = false) =>
    forecast.rejects(count, isFirst, nowUs + laterUs, nowUs + laterUs + seconds * SECOND_US);
  return { forecast, nowUs, rejects };
}

test('a write is rejected if the better of the last two seconds would not reach it in time', () => {
  for (const rates of [
    [5000, 1024, 10],
    [5000, 10, 1024],
  ]) {
    assert.equal(after(...rates).rejects(4096, 4), false);
    assert.equal(after(...rates).rejects(4097, 4), true);
  }
});

test('nothing is rejected before half of its timeout, two measurements, or after a stall', () => {
  assert.equal(after(10, 10).rejects(1e6, 4), true);
  assert.equal(after(10, 10).rejects(1e6, 4.001), false);
  assert.equal(after(10, 10).rejects(1e6, Infinity), false);
  assert.equal(after(10).rejects(1e6, 1), false);
  assert.equal(after(10, 0, 10).rejects(1e6, 1), false);
});

test('for one timeout after a rejection, a connection may queue 15 ms of writes', () => {
  const { rejects } = after(1024, 1024);
  assert.deepEqual([rejects(4097, 4), rejects(15, 4), rejects(16, 4)], [true, false, true]);
  assert.deepEqual([rejects(4096, 4, 0, true), rejects(4097, 4, 0, true)], [false, true]);
  assert.equal(rejects(513, 4, 4 * SECOND_US), false);
  assert.equal(rejects(513, 4, 4 * SECOND_US - 1), true);
});

test('an overload concerns only timeouts up to the longest that was missed', () => {
  const { forecast, nowUs, rejects } = after(1024, 1024, 1024);
  const covers = (seconds, laterUs = 0) =>
    forecast.isOverloaded(nowUs + laterUs, seconds * SECOND_US);
  assert.deepEqual([rejects(4097, 4), rejects(4097, 1)], [true, true]);
  assert.deepEqual([covers(5), covers(5.001), covers(5, 4 * SECOND_US - 1)], [true, false, true]);
  assert.equal(rejects(4097, 1, 4 * SECOND_US), true);
  assert.deepEqual([covers(1, 4 * SECOND_US), covers(4, 4 * SECOND_US)], [true, false]);
});

test('a second without a queue or a rejection ends the backlog', () => {
  const { forecast, nowUs, rejects } = after(10, 10);
  assert.equal(rejects(1e6, 1, SECOND_US / 2), true);
  assert.equal(forecast.onQueued(nowUs + 1.5 * SECOND_US - 1, true), false);
  assert.equal(forecast.onQueued(nowUs + 2.5 * SECOND_US - 1, true), true);
  assert.equal(rejects(1e6, 1, 4 * SECOND_US), false);
});

test('a new backlog forgets the rates and the overload of the last one', () => {
  const { forecast, nowUs } = after(10, 10);
  forecast.onMissed(nowUs, 60 * SECOND_US);
  for (let i = 0; i < 5000; i++) forecast.onApplied();
  let atUs = nowUs + 10 * SECOND_US;
  forecast.onQueued(atUs, true);
  assert.equal(forecast.isOverloaded(atUs, SECOND_US), false);
  assert.equal(forecast.onQueued(atUs + SECOND_US - 1, true), false);
  const rejects = (count) => forecast.rejects(count, true, atUs, atUs + SECOND_US);
  const passSecond = () => {
    for (let i = 0; i < 1024; i++) forecast.onApplied();
    atUs += SECOND_US;
    forecast.tick(atUs);
    return [1024, 1025].map(rejects);
  };
  atUs += SECOND_US / 2;
  assert.equal(rejects(1e6), false);
  atUs -= SECOND_US / 2;
  assert.deepEqual([...passSecond(), ...passSecond()], [false, false, false, true]);
});

test('a write that is queued does not prolong an overload', () => {
  const { forecast, nowUs, rejects } = after(1024, 1024);
  assert.deepEqual([rejects(4097, 4), rejects(1, 4, SECOND_US)], [true, false]);
  assert.equal(forecast.isOverloaded(nowUs + 4 * SECOND_US, SECOND_US), false);
});

test('rejections for lack of memory begin an overload once they have lasted a second', () => {
  const rejectsAfter = (...offsetsUs) => {
    const { forecast, nowUs, rejects } = after(1024, 1024);
    for (const offsetUs of offsetsUs) forecast.onFull(nowUs + offsetUs, Infinity);
    return rejects(100, Infinity, offsetsUs.at(-1));
  };
  assert.equal(rejectsAfter(0, 1, SECOND_US - 1), false);
  assert.equal(rejectsAfter(0, 1, SECOND_US), true);
  assert.equal(rejectsAfter(0, SECOND_US), false, 'a pause of a second ends the series');
});

test('an overload without deadlines ends ten seconds after its last rejection', () => {
  const { forecast, nowUs } = after(1024, 1024);
  forecast.onMissed(nowUs, Infinity);
  const covers = (laterUs) => forecast.isOverloaded(nowUs + laterUs, Infinity);
  assert.deepEqual([10 * SECOND_US - 1, 10 * SECOND_US].map(covers), [true, false]);
});
