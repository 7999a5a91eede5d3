// Watchers of the built server while it is killed with SIGKILL, again and again, under load: what
// each was told over all its streams is recorded, and judged afterwards for every promise of a
// watch (src/sim/checkers/watch-checker.ts).
//
// The judge needs what the server made visible, revision by revision, and may not take the word of
// a watcher for it. So every key is written once, and who deletes one leaves a key that names it:
// the keys that are there at the end tell all that ever happened.

import { test } from 'node:test';
import { FIRST_KEY, Follower, historyOf, LAST_KEY } from './follower.js';
import { OnceWriter } from './once-writer.js';
import { startServer } from '../harness/built-server.js';
import { countFrom } from '../harness/run-settings.js';

const KILLS = countFrom('WATCH_KILLS', 6);
const WRITERS = 12;
/** Acknowledged in each life before the kill. */
const WRITES_PER_LIFE = 1500;

test('watchers follow a member through kill -9, and miss nothing', async (t) => {
  const member = await startServer(t, { flags: ['--snapshot-count=2000'] });
  const writers = Array.from({ length: WRITERS }, (_, i) => new OnceWriter(`w/${i}`));
  const followers = [
    new Follower('all', FIRST_KEY, LAST_KEY),
    new Follower('one writer', 'w/3/', 'w/30'),
    new Follower('half', 'w/5', LAST_KEY),
    new Follower('slow', FIRST_KEY, LAST_KEY, 700),
  ];
  let serving = 0;
  let acknowledged = 0;
  for (let life = 0; life <= KILLS; life++) {
    const begunMs = Date.now();
    const following = followers.map((follower) => follower.follow(member.clientUrl));
    const counts = await Promise.all(
      writers.map((writer) => writer.write(member.clientUrl, WRITES_PER_LIFE / WRITERS)),
    );
    serving += Date.now() - begunMs;
    acknowledged += counts.reduce((sum, count) => sum + count, 0);
    if (life === KILLS) break;
    // In the middle of what the writers go on with.
    const more = writers.map((writer) => writer.write(member.clientUrl, WRITES_PER_LIFE));
    await new Promise((resolve) => setTimeout(resolve, 20 + life * 30));
    await member.kill9();
    await Promise.all([...following, ...more]);
    await member.start();
  }
  const history = await historyOf(member.clientUrl);
  const newest = Math.max(...history.published.keys());
  await Promise.all(followers.map((follower) => follower.reach(newest)));
  for (const follower of followers) follower.judge(history, newest);
  console.log(
    `watch: ${KILLS} kills, ${newest - 1} revisions, at least ${acknowledged} writes acknowledged, ` +
      `${Math.round((1000 * acknowledged) / serving)} a second; ` +
      followers.map(({ name, events }) => `${name} ${events} events`).join(', '),
  );
});
