// The output of `top`, as lines of text or as JSON.

import { fromLatin1, utf8 } from '../../../base/bytes.js';
import { sizeText } from '../../../base/quantities.js';
import {
  addressText,
  type ClusterTraffic,
  type Formats,
  GROUPINGS,
  type Load,
  rateText,
  type Sort,
  type TextTable,
  type View,
} from '../../../client/admin/traffic.js';
import { NO_SUBJECT } from '../../../wire/traffic-rows.js';
import { plainOrQuoted } from '../../command/go-text.js';
import { bytesField } from '../transfer/export-format.js';

export interface Layout {
  readonly view: View | 'summary';
  readonly sort: Sort;
  readonly limit: number;
  readonly keyText: Formats['key'];
}

export interface Line {
  readonly text: string;
  readonly isHeading?: boolean;
}

/** A narrow terminal omits these columns, in this order, so that the keys remain visible. */
const OPTIONAL_COLUMNS = ['Err/s', 'Ago', 'Events/s', 'In/s', 'Out', 'Lagging', 'Latency'];
const SORTED_COLUMNS = {
  share: '',
  requests: '',
  bytes: 'In/s',
  time: 'Latency',
  errors: 'Err/s',
  events: 'Events/s',
};
const KEY_WIDTH_MIN = 32;
const GAP = '  ';

export function missingLines({ missing }: ClusterTraffic): string[] {
  return missing.map(
    ({ member, error }) => `No report from ${nameText(member)}: ${nameText(error)}`,
  );
}

export function reportLines(traffic: ClusterTraffic, layout: Layout, width = Infinity): Line[] {
  const { view, sort, limit } = layout;
  const formats = { name: nameText, key: layout.keyText, size: sizeText };
  const views: View[] = view === 'summary' ? ['flows', 'prefixes', 'watchers', 'slowest'] : [view];
  const tables = views.flatMap((one, at) => {
    const table = traffic.table(one, sort, formats);
    const rows = table.rows.slice(0, at === 0 ? limit : Math.ceil(limit / 2));
    return at > 0 && rows.length === 0
      ? []
      : [{ text: '' }, ...tableLines({ ...table, rows }, sort, width)];
  });
  const notes = traffic.notes().join(' ');
  const head = [...headLines(traffic), ...missingLines(traffic), ...(notes ? [notes] : [])];
  return [...head.map((text) => ({ text })), ...tables];
}

function nameText(text: string): string {
  return plainOrQuoted(utf8(text));
}

function headLines(traffic: ClusterTraffic): string[] {
  const { total, seconds, reports, missing, watcherCount } = traffic;
  const { perSecond } = total;
  const rates = [
    `${total.estimated ? '~' : ''}${rateText(perSecond.requests)} requests`,
    `${sizeText(Math.ceil(perSecond.receivedBytes))} in`,
    `${sizeText(Math.ceil(perSecond.sentBytes))} out`,
    `${rateText(perSecond.errors)} errors`,
    `${rateText(perSecond.events)} watch events`,
  ];
  return [
    `Last ${Math.round(seconds)} s on ${reports.length} of ${reports.length + missing.length} members. Watchers: ${watcherCount}`,
    `Per second: ${rates.join(', ')}`,
  ];
}

function tableLines({ columns, numberCount, rows }: TextTable, sort: Sort, width: number): Line[] {
  const all = [columns.map((name) => name.toUpperCase()), ...rows.map(({ cells }) => cells)];
  const widths = columns.map((_, at) => Math.max(...all.map((row) => row[at].length)));
  widths.push(Math.min(widths.pop() ?? 0, KEY_WIDTH_MIN));
  let shown = [...columns.keys()];
  for (const name of OPTIONAL_COLUMNS) {
    const needed = shown.reduce((sum, at) => sum + widths[at] + GAP.length, -GAP.length);
    if (needed > width && name !== SORTED_COLUMNS[sort])
      shown = shown.filter((at) => columns[at] !== name);
  }
  const pad = (cell: string, at: number): string => {
    if (at === columns.length - 1) return cell;
    return at < numberCount ? cell.padStart(widths[at]) : cell.padEnd(widths[at]);
  };
  return all.map((row, line) => ({
    text: shown.map((at) => pad(row[at], at)).join(GAP),
    isHeading: line === 0,
  }));
}

export function reportJson(traffic: ClusterTraffic, { sort, limit }: Layout): object {
  const rowJson = (load: Load): object => loadJson(load, traffic.shareOf(load));
  const tables = GROUPINGS.map((name) => [
    name,
    traffic.rows(name, sort).slice(0, limit).map(rowJson),
  ]);
  return {
    window_seconds: traffic.seconds,
    incomplete: traffic.isIncomplete,
    total: { ...rowJson(traffic.total), watchers: traffic.watcherCount },
    members: traffic
      .members()
      .map((load) => ({ member: load.member, window_seconds: load.seconds, ...rowJson(load) })),
    missing: traffic.missing,
    ...Object.fromEntries(tables),
    slowest: traffic
      .slowest()
      .slice(0, limit)
      .map(({ member, subject, timeUs, ageMs, sentBytes, result }) => ({
        member,
        ...subjectJson(subject),
        time_us: timeUs,
        age_ms: ageMs,
        sent_bytes: sentBytes,
        result,
      })),
    watchers: traffic
      .watchers()
      .slice(0, limit)
      .map(({ member, subject, watchers, lagging, lagRevisions }) => ({
        member,
        ...subjectJson(subject),
        watchers,
        lagging,
        lag_revisions: lagRevisions,
      })),
  };
}

function subjectJson(subject = NO_SUBJECT): object {
  const { user, host, method, key, scope } = subject;
  return {
    ...(user && { user }),
    ...(host && { address: addressText(subject) }),
    ...(method && { method }),
    ...(scope && { ...bytesField('key', fromLatin1(key)), scope }),
  };
}

function loadJson(row: Load, share: number): object {
  return {
    ...subjectJson(row.subject),
    requests: row.requests,
    received_bytes: row.receivedBytes,
    sent_bytes: row.sentBytes,
    time_us: row.timeUs,
    errors: row.errors,
    events: row.events,
    estimated: row.estimated,
    cost_us: row.costUs,
    share: Number(share.toFixed(4)),
  };
}
