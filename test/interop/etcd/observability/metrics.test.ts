// The page of metrics beside the real server's: the same families with types, labels, bounds and
// help texts, and after the same requests the same counts. What may differ stands in a table.

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { type TestContext, test } from 'node:test';
import { metricValues } from '../../../doubles/metric-values.js';
import { runWorkload } from './metrics-workload.js';
import { OUR_ETCD } from '../../../harness/oracles.js';
import { GO_ETCD, skip } from '../../../harness/go-etcd.js';
import { startServer } from '../../../harness/built-server.js';
import { until } from '../../../harness/eventually.js';

/** Counts that the same requests do not determine, or that we mean to have otherwise. */
const DIFFERENT: readonly (readonly [series: RegExp, why: string])[] = [
  [/_seconds_(sum|bucket)|_milliseconds_(sum|bucket)/, 'time'],
  [/^(process|os_fd|go|nodejs)_/, 'each process has its own'],
  [/^etcd_debugging_server_watch_send_loop_/, 'no loop sends events here'],
  [/^etcd_debugging_mvcc_db_compaction_last/, 'time'],
  [/^etcd_server_slow_read_indexes_total/, 'time'],
  [/^etcd_(debugging_)?disk_backend_commit_/, 'commits come by time'],
  [/^etcd_disk_wal_/, 'what comes together is written together'],
  [/^etcd_mvcc_db_|^etcd_debugging_mvcc_db_total/, 'pages are filled in other ways'],
  [/^etcd_network_client_grpc_sent_bytes_total/, 'ids in the header are longer or shorter'],
  [/^etcd_mvcc_range_total/, 'a compaction reads a key there'],
  [/^etcd_server_range_duration|type="Range"/, 'there, health checks are Range requests, too'],
  [/^etcd_server_apply_duration.*"(unknown|AuthStatus)"/, 'AuthStatus has no name there'],
];

/** Its count follows the size of the database, which depends on when the commit timer fired. */
const SNAPSHOT_MESSAGES =
  'grpc_server_msg_sent_total{grpc_method="Snapshot",grpc_service="etcdserverpb.Maintenance",grpc_type="server_stream"}';
const SNAPSHOT_CHUNK_BYTES = 32_768;
const SCRAPES = 'promhttp_metric_handler_requests_total{code="200"}';
const ENDED_WATCHES =
  'grpc_server_handled_total{grpc_code="Canceled",grpc_method="Watch",grpc_service="etcdserverpb.Watch",grpc_type="bidi_stream"}';

interface Family {
  readonly type: string;
  readonly help: string;
  /** Names of labels, with bounds of buckets and quantiles, as they stand on the page. */
  readonly shapes: Set<string>;
}

function familiesOn(page: string): Map<string, Family> {
  const families = new Map<string, Family>();
  let last: Family | undefined;
  let help = '';
  for (const line of page.split('\n')) {
    const [, kind, name = '', text = ''] = /^# (HELP|TYPE) (\S+) (.*)$/.exec(line) ?? [];
    if (kind === 'HELP') help = text;
    else if (kind === 'TYPE') families.set(name, (last = { type: text, help, shapes: new Set() }));
    else
      last?.shapes.add(line.replace(/ \S+$/, '').replace(/(?<!\b(?:le|quantile))="[^"]*"/g, '='));
  }
  return families;
}

interface Side {
  readonly page: string;
  /** What the requests have added. */
  readonly added: ReadonlyMap<string, number>;
  readonly databaseBytes: number;
}

async function measure(t: TestContext, binary: string): Promise<Side> {
  // On a loaded machine, an apply can exceed the default of 100 ms and be counted as slow.
  const flags = ['--metrics', 'extensive', '--warning-apply-duration=1h'];
  const member = await startServer(t, { binary, flags });
  const read = async (): Promise<string> => (await fetch(`${member.clientUrl}/metrics`)).text();
  // The version of the cluster is the last thing that a new member writes by itself.
  while (!(await read()).includes('etcd_cluster_version{cluster_version="3.7"} 1'));
  // Go etcd sets that metric before it counts the entry. A linearizable read waits for the apply.
  await member.untilServing();
  const before = metricValues(await read());
  const databaseBytes = await runWorkload(member.clientUrl);
  let polls = 0;
  // The server hears of the end of a stream a little later than the client has ended it.
  await until(async () => {
    polls++;
    const values = metricValues(await read());
    return (
      values.get('etcd_debugging_mvcc_watch_stream_total') === 0 && values.get(ENDED_WATCHES) === 1
    );
  });
  // A scrape of Go etcd is not atomic, so the last poll may include older values.
  const page = await read();
  await member.kill9();
  const added = [...metricValues(page)].map(
    ([series, value]) =>
      [series, value - (before.get(series) ?? 0) - (series === SCRAPES ? polls : 0)] as const,
  );
  return { page, added: new Map(added), databaseBytes };
}

test('metrics are those of 3.7.3', { skip }, async (t) => {
  const [theirs, ours] = await Promise.all([measure(t, GO_ETCD), measure(t, OUR_ETCD)]);

  await t.test('families, types, labels, bounds, help texts', () => {
    const [real, own] = [familiesOn(theirs.page), familiesOn(ours.page)];
    for (const name of own.keys()) if (name.startsWith('nodejs_')) own.delete(name);
    assert.ok(own.delete('etcd_server_listener'));
    const scrub = ['bytes_total', 'interval_seconds', 'last_success_timestamp_seconds'];
    for (const name of scrub) assert.ok(own.delete(`etcd_disk_scrub_${name}`));
    for (const name of ['size_in_bytes', 'hits_total', 'misses_total'])
      assert.ok(own.delete(`etcd_mvcc_value_cache_${name}`));
    assert.ok(own.delete('etcd_disk_repairs'));
    assert.ok(own.delete('etcd_server_release'));
    assert.ok(own.delete('etcd_server_max_learners'));
    assert.ok(own.delete('etcd_server_avoids_leadership'));
    assert.ok(own.delete('etcd_server_wal_lag_entries'));
    assert.deepEqual(own, real);
  });

  await t.test('counts after the same requests', () => {
    const wrong: string[] = [];
    let count = 0;
    for (const series of new Set([...theirs.added.keys(), ...ours.added.keys()])) {
      if (series === SNAPSHOT_MESSAGES || DIFFERENT.some(([one]) => one.test(series))) continue;
      count++;
      const [real, own] = [theirs.added.get(series) ?? 0, ours.added.get(series) ?? 0];
      if (real !== own) wrong.push(`${series}: theirs ${real}, ours ${own}`);
    }
    assert.deepEqual(wrong, []);
    assert.ok(count > 1000, `${count} series were compared`);
    // The last message is the checksum.
    for (const { added, databaseBytes } of [theirs, ours])
      assert.equal(
        added.get(SNAPSHOT_MESSAGES),
        Math.ceil(databaseBytes / SNAPSHOT_CHUNK_BYTES) + 1,
      );
  });

  await t.test('promtool has nothing to say that it does not say of theirs', (one) => {
    const [real, own] = [promtool(theirs.page), promtool(ours.page)];
    if (real === undefined || own === undefined) {
      assert.ok(
        process.env.TEST_STRICT !== 'true',
        'CI needs promtool: Debian has it in `prometheus`',
      );
      one.skip('promtool is not installed (Debian: prometheus)');
      return;
    }
    assert.deepEqual(
      own.filter((line) => !real.includes(line)),
      [],
    );
  });
});

/** Its complaints; undefined: there is none. */
function promtool(page: string): readonly string[] | undefined {
  const { error, stdout, stderr } = spawnSync('promtool', ['check', 'metrics'], {
    input: page,
    encoding: 'utf8',
  });
  if (error !== undefined) return undefined;
  return `${stdout}${stderr}`.split('\n').filter((line) => line !== '');
}
