// Does this member live, is it ready? /health, and /livez and /readyz, by which Kubernetes restarts
// a member or sends it no clients.
//
// Each of the latter two is a row of checks, which can be left out by name and asked alone. All of
// them run, and their lines stand in the order of the row (the real server's change with each
// request). A member that is about to stop is not ready any more: balancers look elsewhere while it
// finishes. Bodies are Go's, byte for byte. Source: etcd server/etcdserver/api/etcdhttp/health.go.

import { utf8 } from '../../base/bytes.js';
import { Code, type EtcdError, Errors, etcdError, isEtcdError } from '../../base/errors.js';
import type { Registry } from '../../base/metrics.js';
import type { HttpExchange } from '../../rpc/http/http-exchange.js';
import type { HttpRoutes } from '../../rpc/http/http-routes.js';
import { NO_SNIFF, plainError, TEXT_TYPE } from '../../rpc/http/plain-error.js';
import { AlarmType, newRangeRequest } from '../../wire/gen/etcdserverpb.js';
import type { MemberView } from '../server-views.js';

export interface ProbePorts {
  readonly server: MemberView;
  /** No new client is taken any more. */
  readonly isStopping: () => boolean;
  /** The port that was asked does not serve clients yet. */
  readonly isStarting?: () => boolean;
}

/** `complaint` undefined: all is well. */
type Verdict = (complaint: string | undefined) => void;

interface Check {
  readonly name: string;
  readonly run: (ports: ProbePorts, verdict: Verdict) => void;
}

const STARTING = etcdError(Code.unavailable, 'the member is starting');

const LOCAL_READ: Check = {
  name: 'serializable_read',
  run: ({ server }, verdict) => readLocally(server, (refusal) => verdict(refusal?.message)),
};

const CHECKS: Readonly<Record<'livez' | 'readyz', readonly Check[]>> = {
  livez: [LOCAL_READ],
  readyz: [
    {
      name: 'data_corruption',
      run: ({ server }, verdict) => {
        const isCorrupt = server.state.alarms.isRaised(AlarmType.corrupt);
        verdict(isCorrupt ? 'alarm activated: CORRUPT' : undefined);
      },
    },
    LOCAL_READ,
    {
      name: 'linearizable_read',
      run: (ports, verdict) => readWithOthers(ports, (refusal) => verdict(refusal?.message)),
    },
    {
      name: 'non_learner',
      run: ({ server }, verdict) => {
        const isLearner = server.replica === undefined && server.state.membership.isLocalLearner();
        verdict(isLearner ? 'not supported for learner' : undefined);
      },
    },
  ],
};

export class Probes {
  private readonly ports: ProbePorts;
  private readonly figures: ReturnType<typeof figuresOf>;

  constructor(ports: ProbePorts) {
    this.ports = ports;
    this.figures = figuresOf(ports.server.metrics.registry);
  }

  addTo(routes: HttpRoutes, ports = this.ports): void {
    routes.get('/health', (exchange) => this.health(ports, exchange));
    for (const type of ['livez', 'readyz'] as const) {
      const checks = CHECKS[type];
      routes.get(`/${type}`, (exchange) => {
        const excluded = new URLSearchParams(exchange.query).getAll('exclude');
        this.warnOfUnknown(checks, excluded);
        const wanted = checks.filter(({ name }) => !excluded.includes(name));
        this.probe(ports, exchange, type, wanted);
      });
      for (const check of checks) {
        routes.get(`/${type}/${check.name}`, (exchange) =>
          this.probe(ports, exchange, type, [check]),
        );
      }
    }
  }

  private warnOfUnknown(checks: readonly Check[], excluded: readonly string[]): void {
    const names = ['', ...checks.map(({ name }) => name)];
    const unknown = excluded.filter((one) => !names.includes(one));
    if (unknown.length === 0) return;
    const missing = unknown.map((one) => JSON.stringify(one)).join();
    const { log } = this.ports.server;
    log.warn('some health checks cannot be excluded', { 'missing-health-checks': missing });
  }

  private probe(
    ports: ProbePorts,
    exchange: HttpExchange,
    type: string,
    checks: readonly Check[],
  ): void {
    const lines: string[] = [];
    let hasFailed = false;
    // One at a time: a new member may learn that it is a learner only during the linearizable read.
    const runFrom = (at: number): void => {
      if (at === checks.length) {
        const conflicts = type === 'readyz' ? ports.server.admission.obstacles() : [];
        lines.push(...conflicts.map((text) => `[!]another history at ${text}\n`));
        this.answer(exchange, lines.join(''), hasFailed);
        return;
      }
      const { name, run } = checks[at];
      run(ports, (complaint) => {
        this.count(type, name, complaint === undefined);
        hasFailed ||= complaint !== undefined;
        const isWell = complaint === undefined;
        lines[at] = isWell ? `[+]${name} ok\n` : `[-]${name} failed: ${complaint}\n`;
        runFrom(at + 1);
      });
    };
    runFrom(0);
  }

  private answer(exchange: HttpExchange, reason: string, hasFailed: boolean): void {
    if (hasFailed) {
      const fields = { path: exchange.path, reason, 'status-code': 503 };
      this.ports.server.log.error('Health check error', fields);
      plainError(exchange, 503, `${reason}\n`);
      return;
    }
    const isVerbose = new URLSearchParams(exchange.query).has('verbose');
    exchange.respond(200, [TEXT_TYPE, NO_SNIFF], utf8(isVerbose ? `${reason}ok\n` : 'ok\n'));
  }

  private count(type: string, name: string, isWell: boolean): void {
    this.figures.lastResult.of(name, type).value = Number(isWell);
    this.figures.results.of(name, isWell ? 'success' : 'error', type).value += 1;
  }

  /** Alarms, leader, then a read: the first complaint is the answer. */
  private health(ports: ProbePorts, exchange: HttpExchange): void {
    const { server } = ports;
    const query = new URLSearchParams(exchange.query);
    const finish = (complaint: string | undefined): void => this.answerHealth(exchange, complaint);
    const alarm = alarmComplaint(server, query.getAll('exclude'));
    const isLocal = query.get('serializable') === 'true';
    const onRead = (refusal: EtcdError | undefined): void =>
      finish(refusal === undefined ? undefined : `RANGE ERROR:${refusal.message}`);
    if (alarm !== undefined) finish(alarm);
    else if (isLocal) readLocally(server, onRead);
    else if (server.isLeaderless()) finish('RAFT NO LEADER');
    else readWithOthers(ports, onRead);
  }

  private answerHealth(exchange: HttpExchange, complaint: string | undefined): void {
    // In the key order of Go's struct (etcdhttp.Health).
    const output = JSON.stringify({
      health: String(complaint === undefined),
      reason: complaint ?? '',
    });
    if (complaint === undefined) {
      this.figures.healthSuccess.value += 1;
      exchange.respond(200, [TEXT_TYPE], utf8(output));
      return;
    }
    this.figures.healthFailures.value += 1;
    this.ports.server.log.warn('/health error', { output, 'status-code': 503 });
    plainError(exchange, 503, `${output}\n`);
  }
}

function alarmComplaint(server: MemberView, excluded: readonly string[]): string | undefined {
  for (const raised of server.state.alarms.list(AlarmType.none)) {
    const name = alarmName(raised.alarm);
    if (!excluded.includes(name)) return `ALARM ${name}`;
  }
  return undefined;
}

export function alarmName(type: number): string {
  if (type === AlarmType.nospace) return 'NOSPACE';
  return type === AlarmType.corrupt ? 'CORRUPT' : 'UNKNOWN';
}

/** etcd reads one key; that it answers is the point. */
function readLocally(server: MemberView, done: (refusal: EtcdError | undefined) => void): void {
  const request = newRangeRequest({ key: '\0', limit: 1, keysOnly: true });
  server.state.store.range(request, (result) => done(isEtcdError(result) ? result : undefined));
}

/** Linearizable: a majority must answer, and this member be up to date. */
function readWithOthers(
  { server, isStopping, isStarting }: ProbePorts,
  done: (refusal: EtcdError | undefined) => void,
): void {
  if (isStopping()) {
    done(Errors.stopped);
    return;
  }
  if (server.admission.isCutOff()) {
    done(Errors.noLeader);
    return;
  }
  if (isStarting?.()) {
    done(server.lead === 0n ? Errors.noLeader : STARTING);
    return;
  }
  if (server.availability.readinessError !== undefined) {
    done(server.availability.readinessError);
    return;
  }
  server.read((refusal) => {
    if (refusal === undefined) readLocally(server, done);
    else done(refusal);
  });
}

function figuresOf(registry: Registry) {
  return {
    healthSuccess: registry.counter(
      'etcd_server_health_success',
      'The total number of successful health checks',
    ),
    healthFailures: registry.counter(
      'etcd_server_health_failures',
      'The total number of failed health checks',
    ),
    lastResult: registry.gauges(
      'etcd_server_healthcheck',
      'The result of each kind of healthcheck.',
      ['name', 'type'],
    ),
    results: registry.counters(
      'etcd_server_healthchecks_total',
      'The total number of each kind of healthcheck.',
      ['name', 'status', 'type'],
    ),
  };
}
