// Summarizes the warnings that an overloaded member logs for each request, message or probe, so that
// they do not bury the lines about elections and peers.
//
// The first lines of a message are written in full. After those, one line per interval stands for
// the rest: the slowest one, with their number and their main clients.

import type { LogFields, LogLevel, LogSink } from '../../base/log.js';
import { parseDurationMs } from '../../config/flag-values.js';
import type { Timers } from '../../host/host.js';

const FULL_LINES = 10;
const INTERVAL_MS = 10_000;
const CLIENTS_COUNTED_MAX = 100;
const CLIENTS_LISTED = 3;

const SUMMARIZED: ReadonlySet<string> = new Set([
  'request stats',
  'apply request took too long',
  'waiting for ReadIndex response took too long, retrying',
  'ignored out-of-date read index response; local node read indexes queueing up and waiting to be in sync with leader',
  'timed out waiting for read index response (local node might have slow network)',
  'slow fdatasync',
  'leader failed to send out heartbeat on time; took too long, leader is overloaded likely from slow disk',
  'dropped internal Raft message since sending buffer is full',
  'failed to process Raft message',
  'failed to revoke lease',
  '/health error',
  'Health check error',
]);

/** The lines of one message in the current interval. */
interface Interval {
  count: number;
  /** How many more are written in full. */
  fullLinesLeft: number;
  omitted: number;
  slowest:
    | { readonly level: LogLevel; readonly fields: LogFields; readonly ms: number }
    | undefined;
  readonly clients: Map<string, number>;
}

export class OverloadSummary {
  private readonly timers: Pick<Timers, 'after'>;
  private readonly sink: LogSink;
  private readonly intervals = new Map<string, Interval>();

  constructor(timers: Pick<Timers, 'after'>, sink: LogSink) {
    this.timers = timers;
    this.sink = sink;
  }

  /** True if the line is left to a summary, and must not be written. */
  absorbs(level: LogLevel, message: string, fields: LogFields): boolean {
    // Operators look for the cause of an exit in the last line.
    if (level === 'fatal') this.flush();
    if (!SUMMARIZED.has(message)) return false;
    const interval = this.intervals.get(message) ?? this.open(message, FULL_LINES);
    interval.count++;
    if (interval.fullLinesLeft-- > 0) return false;
    interval.omitted++;
    const ms = parseDurationMs(String(fields['time spent'] ?? fields.took ?? '0s')) ?? 0;
    if (ms >= (interval.slowest?.ms ?? 0)) interval.slowest = { level, fields, ms };
    countClient(interval.clients, fields);
    return true;
  }

  /** Writes the pending summaries, before the process exits. */
  flush(): void {
    for (const [message, interval] of this.intervals) this.summarize(message, interval);
  }

  private open(message: string, fullLinesLeft: number): Interval {
    const interval = {
      count: 0,
      fullLinesLeft,
      omitted: 0,
      slowest: undefined,
      clients: new Map(),
    };
    this.intervals.set(message, interval);
    this.timers.after(INTERVAL_MS, () => {
      this.summarize(message, interval);
      if (interval.count > FULL_LINES) this.open(message, 0);
      else this.intervals.delete(message);
    });
    return interval;
  }

  private summarize(message: string, interval: Interval): void {
    const { slowest, omitted, clients } = interval;
    if (slowest === undefined) return;
    interval.slowest = undefined;
    const main = [...clients].sort(([, a], [, b]) => b - a).slice(0, CLIENTS_LISTED);
    this.sink(slowest.level, message, {
      'summarized-lines': omitted,
      'summarized-interval': `${INTERVAL_MS / 1000}s`,
      ...(main.length > 0 && {
        'main-clients': main.map(([client, count]) => `${client}: ${count}`),
      }),
      ...slowest.fields,
    });
  }
}

function countClient(clients: Map<string, number>, fields: LogFields): void {
  const host = String(fields.remote ?? fields['remote-host'] ?? '');
  if (host === '') return;
  const parts = [
    fields.user,
    fields.remote ? host.replace(/:\d+$/, '') : host,
    fields['response type'],
  ];
  const client = parts.filter(Boolean).join(' ');
  if (clients.size < CLIENTS_COUNTED_MAX || clients.has(client))
    clients.set(client, (clients.get(client) ?? 0) + Number(fields['request-count'] ?? 1));
}
