// Combines the members' traffic reports and turns them into tables of text, for `etcdctl top` and the
// console. It does no I/O.

import type {
  SlowRequest,
  TopResponse,
  TrafficRow,
  TrafficSubject,
  WatcherGroup,
} from '../../wire/gen/etcdts.js';
import {
  addCounts,
  byLag,
  emptyRow,
  MEASURES,
  NO_SUBJECT,
  type Row,
  subjectId,
  widen,
} from '../../wire/traffic-rows.js';

export const GROUPINGS = [
  'flows',
  'users',
  'clients',
  'connections',
  'methods',
  'keys',
  'prefixes',
] as const;
export const VIEWS = [...GROUPINGS, 'slowest', 'watchers', 'members'] as const;
export const SORTS = ['share', 'requests', 'bytes', 'time', 'errors', 'events'] as const;
export type Grouping = (typeof GROUPINGS)[number];
export type View = (typeof VIEWS)[number];
export type Sort = (typeof SORTS)[number];

export interface MemberTraffic {
  readonly name: string;
  /** A string says why there is none. */
  readonly report: TopResponse | string;
}

/** Each front end escapes text and writes sizes in its own way. */
export interface Formats {
  name(text: string): string;
  key(latin1: string): string;
  size(bytes: number): string;
}

export interface TextTable {
  readonly columns: readonly string[];
  /** This many columns, the first ones, are numbers. */
  readonly numberCount: number;
  readonly rows: readonly (readonly string[])[];
}

type Label = 'User' | 'Client' | 'Method' | 'Key' | 'Prefix';
type OfMember<Item> = Item & { readonly member: string };

const LABELS: Readonly<Record<Grouping, readonly Label[]>> = {
  flows: ['User', 'Client', 'Method', 'Key'],
  users: ['User'],
  clients: ['User', 'Client'],
  connections: ['User', 'Client'],
  methods: ['Method'],
  keys: ['Key'],
  prefixes: ['Prefix'],
};
const NUMBERS = ['Share', 'Req/s', 'In/s', 'Out/s', 'Latency', 'Err/s', 'Events/s'];
const SCOPE_MARKS: Readonly<Record<string, string>> = {
  prefix: ' (prefix)',
  range: ' (range)',
  below: '…',
};

export class ClusterTraffic {
  readonly total = emptyRow();
  readonly reports: OfMember<TopResponse>[] = [];
  readonly missing: { readonly member: string; readonly error: string }[] = [];
  /** The longest window of a member. */
  readonly seconds: number;
  readonly watcherCount: number;
  readonly isIncomplete: boolean;

  constructor(members: readonly MemberTraffic[]) {
    const { reports } = this;
    for (const { name: member, report } of members) {
      if (typeof report === 'string') this.missing.push({ member, error: report });
      else reports.push({ ...report, member });
    }
    for (const { total = emptyRow() } of reports) addCounts(this.total, total);
    this.seconds = Math.max(1, ...reports.map(({ windowMs }) => windowMs / 1000));
    this.watcherCount = reports.reduce((sum, { watcherCount }) => sum + watcherCount, 0);
    this.isIncomplete = reports.some(({ incomplete }) => incomplete) || this.total.estimated;
  }

  /** The larger of a row's shares of all messages and of all bytes. */
  shareOf(row: TrafficRow): number {
    const { total } = this;
    const messages = (row.requests + row.events) / (total.requests + total.events);
    return Math.max(messages || 0, MEASURES.bytes(row) / MEASURES.bytes(total) || 0);
  }

  rows(grouping: Grouping, sort: Sort): Row[] {
    const sums = new Map<string, Row>();
    for (const row of this.reports.flatMap((report) => report[grouping])) {
      const { subject = NO_SUBJECT } = row;
      const id = `${grouping === 'connections' ? subject.port : 0} ${subjectId(subject)}`;
      const sum = sums.get(id) ?? emptyRow({ ...subject });
      widen(sum.subject, subject);
      addCounts(sum, row);
      sums.set(id, sum);
    }
    const measure = sort === 'share' ? (row: Row) => this.shareOf(row) : MEASURES[sort];
    const rows = [...sums.values()].sort((a, b) => measure(b) - measure(a));
    if (grouping !== 'prefixes') return rows;
    return rows.filter((row) => !rows.some((other) => isOnlyChild(other, row)));
  }

  /** A stall delays many equal requests, of which only the slowest is listed. */
  slowest(): OfMember<SlowRequest>[] {
    const seen = new Set<string>();
    return this.reports
      .flatMap(({ slowest, member }) => slowest.map((one) => ({ ...one, member })))
      .sort((a, b) => b.timeUs - a.timeUs)
      .filter(({ member, result, subject = NO_SUBJECT }) => {
        const id = `${member} ${result} ${subjectId(subject)}`;
        return !seen.has(id) && seen.add(id);
      });
  }

  watchers(): OfMember<WatcherGroup>[] {
    return this.reports
      .flatMap(({ watchers, member }) => watchers.map((one) => ({ ...one, member })))
      .sort(byLag);
  }

  rateText(count: number): string {
    const rate = count / this.seconds;
    if (rate > 0 && rate < 0.1) return '<0.1';
    return rate.toFixed(rate > 0 && rate < 10 ? 1 : 0);
  }

  notes(): string[] {
    return [
      ...(this.total.estimated ? ['~ is estimated from a sample.'] : []),
      ...(this.isIncomplete ? ['Small rows may be missing or too low.'] : []),
    ];
  }

  table(view: View, sort: Sort, formats: Formats): TextTable {
    if (view === 'slowest') return slowestTable(this.slowest(), formats);
    if (view === 'watchers') return watchersTable(this.watchers(), formats);
    const numberCount = NUMBERS.length;
    if (view === 'members') {
      const rows = this.reports.map(({ total = emptyRow(), member }) => [
        ...this.numbers(total, formats),
        formats.name(member),
      ]);
      return { columns: [...NUMBERS, 'Member'], numberCount, rows };
    }
    const rows = this.rows(view, sort).map((row) => [
      ...this.numbers(row, formats),
      ...labelsOf(LABELS[view], formats, row.subject),
    ]);
    return { columns: [...NUMBERS, ...LABELS[view]], numberCount, rows };
  }

  private numbers(row: TrafficRow, formats: Formats): string[] {
    const share = this.shareOf(row);
    const unit = share === MEASURES.bytes(row) / MEASURES.bytes(this.total) ? 'bytes' : ' msgs';
    return [
      `${row.estimated ? '~' : ''}${Math.round(100 * share)}% ${unit}`,
      this.rateText(row.requests),
      formats.size(Math.ceil(row.receivedBytes / this.seconds)),
      formats.size(Math.ceil(row.sentBytes / this.seconds)),
      row.timeUs > 0 && row.requests > 0 ? latencyText(row.timeUs / row.requests) : '-',
      this.rateText(row.errors),
      this.rateText(row.events),
    ];
  }
}

export function addressText({ host, port }: TrafficSubject): string {
  if (port === 0) return host;
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;
}

export function keysText({ key, scope }: TrafficSubject, format: Formats['key']): string {
  if (key === '' && scope === 'prefix') return '(all keys)';
  if (key === '' && scope === 'below') return '(various keys)';
  return format(key) + (SCOPE_MARKS[scope] ?? '');
}

/** Whether all of the parent's traffic is in this subdirectory. */
function isOnlyChild(child: Row, parent: Row): boolean {
  return (
    child !== parent &&
    child.samples >= parent.samples &&
    child.subject.key.startsWith(parent.subject.key)
  );
}

function latencyText(us: number): string {
  return us >= 1e6
    ? `${(us / 1e6).toFixed(1)} s`
    : `${(us / 1000).toFixed(us < 10_000 ? 1 : 0)} ms`;
}

function labelsOf(labels: readonly Label[], formats: Formats, subject = NO_SUBJECT): string[] {
  const texts = {
    User: formats.name(subject.user),
    Client: formats.name(addressText(subject)),
    Method: formats.name(subject.method.replace(/^\w+\./, '')),
    Key: keysText(subject, formats.key),
    Prefix: formats.key(subject.key),
  };
  return labels.map((label) => texts[label] || '-');
}

function slowestTable(requests: readonly OfMember<SlowRequest>[], formats: Formats): TextTable {
  const rows = requests.map((one) => [
    latencyText(one.timeUs),
    `${Math.round(one.ageMs / 1000)} s`,
    formats.size(one.sentBytes),
    formats.name(one.result),
    formats.name(one.member),
    ...labelsOf(LABELS.flows, formats, one.subject),
  ]);
  return {
    columns: ['Slowest', 'Ago', 'Out', 'Result', 'Member', ...LABELS.flows],
    numberCount: 3,
    rows,
  };
}

function watchersTable(groups: readonly OfMember<WatcherGroup>[], formats: Formats): TextTable {
  const labels = ['User', 'Client', 'Key'] as const;
  const rows = groups.map((one) => [
    ...[one.watchers, one.lagging, one.lagRevisions].map(String),
    formats.name(one.member),
    ...labelsOf(labels, formats, one.subject),
  ]);
  return {
    columns: ['Watchers', 'Lagging', 'Revisions behind', 'Member', ...labels],
    numberCount: 3,
    rows,
  };
}
