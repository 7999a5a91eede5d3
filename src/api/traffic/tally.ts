// The traffic of a span of time. Each grouping has its own table, so a key that thousands of clients
// read stands out as well as a client that reads thousands of keys.

import type { TopResponse, TrafficSubject } from '../../wire/gen/etcdts.js';
import {
  addCounts,
  COUNTS,
  emptyRow,
  MEASURES,
  NO_SUBJECT,
  type Row,
  subjectId,
  TRAFFIC_ROWS_MAX,
} from '../../wire/traffic-rows.js';
import { directoryOf, firstSlashOf, resourceOf } from './key-directory.js';
import { largest, TrafficTable } from './table.js';

const PREFIX_DEPTH_MAX = 5;
/** A key that was used once and happened to be sampled would otherwise look busy. */
const SAMPLES_MIN = 3;
/** A key has a flow of its own if it has this share of its group by some measure. */
const FLOW_SHARE_MIN = 0.1;
/** A Kubernetes object, or a key with one request, needs more, or small groups would list each key. */
const MAJORITY_SHARE_MIN = 0.5;

export class Tally {
  private readonly total = emptyRow();
  private readonly tables = {
    /** By user, host, method and key. */
    flows: new TrafficTable(),
    /** The same by `directoryOf` the key. A row's key is what its requests' keys have in common. */
    groups: new TrafficTable(),
    users: new TrafficTable(),
    clients: new TrafficTable(),
    connections: new TrafficTable(),
    methods: new TrafficTable(),
    keys: new TrafficTable(),
    prefixes: new TrafficTable(),
  };

  add(sample: Row): void {
    const { tables } = this;
    const { subject } = sample;
    const { user, host, port, method, key, scope } = subject;
    const client = { ...NO_SUBJECT, user, host, port };
    addCounts(this.total, sample);
    tables.groups.add(groupId(subject), subject, sample);
    tables.users.add(user, { ...NO_SUBJECT, user }, sample);
    tables.clients.add([host, user].join(' '), client, sample);
    tables.connections.add([port, host, user].join(' '), client, sample);
    tables.methods.add(method, { ...NO_SUBJECT, method }, sample);
    if (scope === '') return;
    tables.flows.add(subjectId(subject), subject, sample);
    tables.keys.add([scope, key].join(' '), { ...NO_SUBJECT, key, scope }, sample);
    for (let depth = 0, at = firstSlashOf(key); depth < PREFIX_DEPTH_MAX && at > 0; depth++) {
      const prefix = key.slice(0, at + 1);
      tables.prefixes.add(prefix, { ...NO_SUBJECT, key: prefix, scope: 'below' }, sample);
      at = key.indexOf('/', at + 1);
    }
  }

  /** Keeps only what a report can list. */
  close(): void {
    for (const table of Object.values(this.tables)) table.shrinkTo(TRAFFIC_ROWS_MAX);
  }

  include(other: Tally): void {
    addCounts(this.total, other.total);
    const sources = Object.values(other.tables);
    for (const [i, table] of Object.values(this.tables).entries()) {
      for (const [id, row] of sources[i].rows) table.add(id, row.subject, row);
      table.hasDropped ||= sources[i].hasDropped;
    }
  }

  report(): Partial<TopResponse> {
    const { tables } = this;
    const listed = (rows: Iterable<Row>): Row[] =>
      largest([...rows].filter(isSignificant), TRAFFIC_ROWS_MAX).map(rounded);
    return {
      total: rounded(this.total),
      flows: listed(this.flows()),
      users: listed(tables.users.rows.values()),
      clients: listed(tables.clients.rows.values()),
      connections: listed(tables.connections.rows.values()),
      methods: listed(tables.methods.rows.values()),
      keys: listed(tables.keys.rows.values()),
      prefixes: listed(tables.prefixes.rows.values()),
      incomplete: Object.values(tables).some(({ hasDropped }) => hasDropped),
    };
  }

  /** The main keys of each group, and one row for the rest of it. */
  private flows(): Row[] {
    const groups = this.tables.groups.rows;
    const rests = new Map(Array.from(groups, ([id, row]) => [id, { ...row }]));
    const flows: Row[] = [];
    for (const flow of this.tables.flows.rows.values()) {
      const id = groupId(flow.subject);
      const group = groups.get(id);
      const rest = rests.get(id);
      if (!group || !rest || subjectId(group.subject) === subjectId(flow.subject)) continue;
      const share = shareMinOf(flow);
      const isMain = Object.values(MEASURES).some((of) => of(flow) > share * of(group));
      if (!isMain || !isSignificant(flow)) continue;
      flows.push(flow);
      for (const count of COUNTS) rest[count] = Math.max(0, rest[count] - flow[count]);
    }
    return [...flows, ...rests.values()];
  }
}

function shareMinOf({ subject, requests, events }: Row): number {
  const isObject = subject.scope === 'key' && resourceOf(subject.key) !== undefined;
  return isObject || requests + events <= 1 ? MAJORITY_SHARE_MIN : FLOW_SHARE_MIN;
}

function groupId(subject: TrafficSubject): string {
  const { key, scope } = subject;
  return subjectId({ ...subject, key: directoryOf(key), scope: scope && 'below' });
}

function isSignificant({ samples, estimated }: Row): boolean {
  return samples >= (estimated ? SAMPLES_MIN : 1);
}

function rounded(row: Row): Row {
  const copy = { ...row };
  for (const count of COUNTS) copy[count] = Math.round(row[count]);
  return copy;
}
