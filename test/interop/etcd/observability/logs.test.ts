// The lines of the log that people and their tools look for: both servers live the same life, and
// what the real one says, ours says with the same words and fields.

import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { OUR_ETCD } from '../../../harness/oracles.js';
import { GO_ETCD, skip } from '../../../harness/go-etcd.js';
import { startServer } from '../../../harness/built-server.js';
import { clientOf } from '../../../harness/open-client.js';

/** Lines about parts that only the real server has, and errors that are none. */
const NOT_OURS: readonly RegExp[] = [
  /^info Opening (bbolt db|db file)/,
  /^info (restore consistentIndex|Skipping snapshot backend|recovered vN backend)/,
  /^info (constructed a snapshot|Constructed a new raft snapshot|Bootstrapping WAL) from /,
  /^info bootstrap(ping (storage|raft)| successfully)$/,
  /^info cmux::serve/,
  /^info started to purge file/,
  /^info started as single-node; fast-forwarding election ticks/,
  /^info (notifying|successfully notified) init daemon/,
  /^info enabled capabilities for version/,
  /^(info|warn) (server has stopped; )?stopp(ing|ed) /,
  /^info server has stopped; /,
  /^error setting up serving from embedded etcd failed/,
];
/** Lines that Go etcd logs in some runs only. */
const TIMING_DEPENDENT: readonly RegExp[] = [
  // A request or a sync took longer than a threshold, the lowest of which is 100 ms.
  /^info trace$|^warn (apply request took too long|request stats|slow fdatasync)$/,
  /^warn (waiting for ReadIndex response took too long|ignored out-of-date read index response)/,
  // The first election timeout expired before the bootstrap entry was synced and applied.
  /^warn ID cannot campaign at term N since there are still pending configuration changes/,
  // The first attempt came before the first backend commit. Go etcd tries again after 4 s.
  /^warn Failed to detect schema version$|^error failed to update storage version$/,
];
/** Fields that tell of Go, or of what can be read off the others. */
const NOT_OUR_FIELDS = new Set([
  ...['git-sha', 'go-version', 'go-os', 'go-arch', 'max-cpu-set', 'max-cpu-available'],
  ...['member-initialized', 'wal-dir-dedicated', 'member-dir', 'local-address'],
  ...['initial-corrupt-check', 'auto-compaction-interval', 'v2-deprecation'],
]);

/** Level and words → names of the fields. */
async function lifeOf(t: TestContext, binary: string): Promise<Map<string, Set<string>>> {
  const member = await startServer(t, { binary, flags: ['--snapshot-count=10'] });
  await member.untilStorageVersion();
  const client = clientOf(t, member);
  for (let i = 0; i < 20; i++) await client.kv.put(`k${i % 3}`, 'v');
  await client.rpc.kv.compact({ revision: 12, physical: true });
  await client.rpc.maintenance.defragment({});
  await member.stop();
  await member.start();
  await member.stop();
  const lines = new Map<string, Set<string>>();
  for (const text of member.logText.split('\n')) {
    if (!text.startsWith('{')) continue;
    const { level, ts: _ts, caller: _caller, msg, ...fields } = JSON.parse(text);
    const words = String(msg)
      .replace(/\b[0-9a-f]{13,16}\b/g, 'ID')
      .replace(/\d+/g, 'N');
    const line = `${level} ${words}`;
    lines.set(line, new Set([...(lines.get(line) ?? []), ...Object.keys(fields)]));
  }
  return lines;
}

test('what the real server logs in a life, ours does', { skip }, async (t) => {
  const [theirs, ours] = await Promise.all([lifeOf(t, GO_ETCD), lifeOf(t, OUR_ETCD)]);
  const wrong: string[] = [];
  let equal = 0;
  for (const [line, names] of theirs) {
    if ([...NOT_OURS, ...TIMING_DEPENDENT].some((one) => one.test(line))) continue;
    const own = ours.get(line);
    const lacking = [...names].filter((name) => !own?.has(name) && !NOT_OUR_FIELDS.has(name));
    const isExpected = own !== undefined && lacking.every((name) => name.startsWith('discovery-'));
    if (isExpected) equal += 1;
    else wrong.push(own === undefined ? `not said: ${line}` : `${line}: lacks ${lacking}`);
  }
  assert.equal(wrong.length, 0, wrong.join('\n'));
  const unused = NOT_OURS.filter((one) => ![...theirs.keys()].some((line) => one.test(line)));
  assert.deepEqual(unused, [], 'the real server does not say these');
  console.log(`log lines: ran ${equal} of ${equal}; ${theirs.size - equal} are about Go's parts`);
});
