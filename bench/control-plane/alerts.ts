// A Prometheus that watches the members with etcd's standard alerts, on a compressed time scale.
//
// Windows and `for` durations shrink alike, so a single slow sample fires nothing, as in production.
// The peer round trip is the exception: it is a moving average whose decay does not shrink.
// Names, thresholds and durations are those of etcd's contrib/mixin. Of two severities, the warning is used.

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventually, until } from '../../test/harness/eventually.js';
import { freePort } from '../../test/harness/free-port.js';
import type { TlsCluster } from '../load/tls-cluster.js';
import type { Programs } from '../load/programs.js';
import type { Alert } from './verdict.js';

const SECONDS_PER_MINUTE = 2;
const minutes = (count: number): string => `${count * SECONDS_PER_MINUTE}s`;
const rate = (series: string, window = 5): string => `rate(${series}[${minutes(window)}])`;
const p99 = (name: string, labels = ''): string =>
  `histogram_quantile(0.99, ${rate(`${name}_seconds_bucket{${labels}}`)})`;
const calls = (codes: string): string =>
  `sum by (instance, grpc_method) (${rate(`grpc_server_handled_total{grpc_code=~"${codes}"}`)})`;

const FAILED =
  'DataLoss|DeadlineExceeded|FailedPrecondition|Internal|ResourceExhausted|Unavailable|Unknown';
const SIZE = 'etcd_mvcc_db_total_size_in_bytes';
const USED = 'etcd_mvcc_db_total_size_in_use_in_bytes';
const QUOTA = 'etcd_server_quota_backend_bytes';
const UNSENT = rate('etcd_network_peer_sent_failures_total', 2);
const LEADERS = `max(etcd_server_leader_changes_seen_total)[${minutes(15)}:${minutes(1)}]`;
const UNARY = 'grpc_type="unary",grpc_method!="Defragment"';
const FUTURE_SIZE = `predict_linear(${SIZE}[${minutes(240)}], ${240 * SECONDS_PER_MINUTE})`;

const RULES: Readonly<Record<string, readonly [forMinutes: number, condition: string]>> = {
  etcdMembersDown: [20, `(sum(1 - up) or count(sum by (To) (${UNSENT}) > 0.01)) > 0`],
  etcdInsufficientMembers: [3, '2 * sum(up) <= count(up)'],
  etcdNoLeader: [1, 'etcd_server_has_leader == 0'],
  etcdHighNumberOfLeaderChanges: [5, `increase(${LEADERS}) >= 4`],
  etcdHighNumberOfFailedGRPCRequests: [10, `${calls(FAILED)} / ${calls('.*')} > 0.01`],
  etcdGRPCRequestsSlow: [10, `${p99('grpc_server_handling', UNARY)} > 0.15`],
  etcdMemberCommunicationSlow: [10, `${p99('etcd_network_peer_round_trip_time')} > 0.15`],
  etcdHighNumberOfFailedProposals: [15, `${rate('etcd_server_proposals_failed_total', 15)} > 5`],
  etcdHighFsyncDurations: [10, `${p99('etcd_disk_wal_fsync_duration')} > 0.5`],
  etcdHighCommitDurations: [10, `${p99('etcd_disk_backend_commit_duration')} > 0.25`],
  etcdDatabaseQuotaLowSpace: [10, `${SIZE} > 0.95 * ${QUOTA}`],
  etcdExcessiveDatabaseGrowth: [10, `${FUTURE_SIZE} > ${QUOTA}`],
  etcdDatabaseHighFragmentationRatio: [10, `2 * ${USED} < ${SIZE} and ${USED} > 100 * 2^20`],
};

interface Sample {
  readonly metric: Readonly<Record<string, string>>;
  readonly value: readonly [time: number, value: string];
}

export class Prometheus {
  private readonly address: string;

  static async start(path: string, programs: Programs, cluster: TlsCluster): Promise<Prometheus> {
    const address = `127.0.0.1:${await freePort()}`;
    programs.start(path, [
      `--config.file=${writeConfiguration(programs.folder, cluster)}`,
      `--storage.tsdb.path=${join(programs.folder, 'prometheus')}`,
      `--web.listen-address=${address}`,
    ]);
    return new Prometheus(address);
  }

  private constructor(address: string) {
    this.address = address;
  }

  async untilScraping(): Promise<void> {
    await until(async () => (await this.query('min(up) == 1')).length > 0);
  }

  /** The alerts whose condition has held at all. */
  async alerts(): Promise<Map<string, Alert>> {
    const held = await this.query('count_over_time(count by (alertname) (ALERTS)[2h:1s])');
    const fired = await this.query('count_over_time(ALERTS{alertstate="firing"}[2h])');
    const names = new Set(fired.map(({ metric }) => metric.alertname));
    return new Map(
      held.map(({ metric: { alertname }, value }) => [
        alertname,
        { heldSeconds: Number(value[1]), hasFired: names.has(alertname) },
      ]),
    );
  }

  /** The highest value of a gauge on any member. */
  async peak(gauge: string): Promise<number> {
    const [{ value }] = await this.query(`max(max_over_time(${gauge}[2h]))`);
    return Number(value[1]);
  }

  private query(query: string): Promise<Sample[]> {
    const url = `http://${this.address}/api/v1/query?${new URLSearchParams({ query })}`;
    return eventually(async () => JSON.parse(await (await fetch(url)).text()).data.result);
  }
}

function writeConfiguration(folder: string, { urls, files }: TlsCluster): string {
  const write = (name: string, content: object): string => {
    writeFileSync(join(folder, name), JSON.stringify(content));
    return join(folder, name);
  };
  const rules = Object.entries(RULES).map(([alert, [forMinutes, expr]]) => ({
    alert,
    expr,
    for: minutes(forMinutes),
  }));
  return write('prometheus.yml', {
    global: { scrape_interval: '1s', evaluation_interval: '1s' },
    rule_files: [write('rules.yml', { groups: [{ name: 'etcd', rules }] })],
    scrape_configs: [
      {
        job_name: 'etcd',
        scheme: 'https',
        tls_config: { ca_file: files.ca, cert_file: files.cert, key_file: files.key },
        static_configs: [{ targets: urls.map((url) => new URL(url).host) }],
      },
    ],
  });
}
