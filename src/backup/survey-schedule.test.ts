// When a member lists the archive.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SurveySchedule } from './survey-schedule.js';

/** The seconds at which surveys begin. `events` run at their second, before the schedule is asked. */
function surveysUntil(endSeconds, events = {}, during = {}) {
  const schedule = new SurveySchedule();
  const seconds = [];
  for (let second = 0; second <= endSeconds; second++) {
    // A monotonic clock starts anywhere.
    const nowMs = 1_000_000 + 1000 * second;
    events[second]?.(schedule, nowMs);
    if (!schedule.isDue(nowMs)) continue;
    seconds.push(second);
    schedule.onStart(nowMs);
    schedule.onEnd(nowMs, during[second]?.(schedule, nowMs) === 'new timeline');
  }
  return seconds;
}

const activity = (schedule, nowMs) => schedule.onActivity(nowMs);
const request = (schedule) => schedule.request();
const busyFrom = (first) => Array.from({ length: 11 }, (_, at) => first + 5 * at);

test('after 50 s without activity, a member lists the archive every five minutes', () => {
  assert.deepEqual(surveysUntil(700), [...busyFrom(0), 350, 650]);
});

test('activity delays the pause, and adds no survey before it', () => {
  assert.deepEqual(surveysUntil(360, { 7: activity }), [...busyFrom(0), 55, 60, 360]);
});

test('activity ends the pause after a second, and delays no survey', () => {
  assert.deepEqual(surveysUntil(420, { 100: activity }).slice(11), busyFrom(101));
  assert.deepEqual(surveysUntil(420, { 350: activity }).slice(11), busyFrom(350));
  assert.deepEqual(surveysUntil(420, {}, { 350: activity }).slice(11), busyFrom(350));
});

test('a request ends the pause at once', () => {
  assert.deepEqual(surveysUntil(420, { 100: request }).slice(11), busyFrom(100));
});

test('a new timeline, or a request during a survey, gets another survey after a second', () => {
  for (const event of [request, () => 'new timeline'])
    assert.deepEqual(surveysUntil(420, {}, { 350: event }).slice(11), [350, ...busyFrom(351)]);
});

test('activity ends the idle state before the next survey', () => {
  const schedule = new SurveySchedule();
  schedule.onStart(0);
  schedule.onEnd(50_000, false);
  assert.equal(schedule.isIdle, true);
  schedule.onActivity(60_000);
  assert.equal(schedule.isIdle, false);
});

test('surveys that each cause a request are a second apart', () => {
  const schedule = new SurveySchedule();
  schedule.onStart(0);
  schedule.request();
  schedule.onEnd(10, false);
  assert.deepEqual([schedule.isDue(1009), schedule.isDue(1010)], [false, true]);
});
