// Arithmetic on the rows of a traffic report, for the member that counts and the clients that merge.

import type { TrafficRow, TrafficSubject } from './gen/etcdts.js';

export const TRAFFIC_WINDOW_SECONDS_MAX = 300;
/** In each list of a member's report. */
export const TRAFFIC_ROWS_MAX = 50;

export const NO_SUBJECT: TrafficSubject = {
  user: '',
  host: '',
  port: 0,
  method: '',
  key: '',
  scope: '',
};
export const COUNTS = [
  'requests',
  'receivedBytes',
  'sentBytes',
  'timeUs',
  'errors',
  'events',
  'samples',
  'costUs',
] as const;

export const MEASURES = {
  cost: (row: TrafficRow): number => row.costUs,
  requests: (row: TrafficRow): number => row.requests,
  bytes: (row: TrafficRow): number => row.receivedBytes + row.sentBytes,
  time: (row: TrafficRow): number => row.timeUs,
  errors: (row: TrafficRow): number => row.errors,
  events: (row: TrafficRow): number => row.events,
};

export type Row = TrafficRow & { subject: TrafficSubject };

export function emptyRow(subject: TrafficSubject = NO_SUBJECT): Row {
  return {
    subject,
    requests: 0,
    receivedBytes: 0,
    sentBytes: 0,
    timeUs: 0,
    errors: 0,
    events: 0,
    estimated: false,
    samples: 0,
    costUs: 0,
  };
}

export function addCounts(sum: TrafficRow, row: TrafficRow): void {
  sum.requests += row.requests;
  sum.receivedBytes += row.receivedBytes;
  sum.sentBytes += row.sentBytes;
  sum.timeUs += row.timeUs;
  sum.errors += row.errors;
  sum.events += row.events;
  sum.samples += row.samples;
  sum.costUs += row.costUs;
  sum.estimated ||= row.estimated;
}

/** Omits the port. The user and the key may contain the separator, so the user's length is included. */
export function subjectId({ user, host, method, scope, key }: TrafficSubject): string {
  return [user.length, user, host, method, scope, key].join(' ');
}

/** Widens `subject` so that it also covers the port and the keys of `other`. */
export function widen(subject: TrafficSubject, other: TrafficSubject): void {
  if (subject.port !== other.port) subject.port = 0;
  const { key } = subject;
  if (key === other.key && subject.scope === other.scope) return;
  let length = 0;
  while (length < key.length && key[length] === other.key[length]) length++;
  subject.key = key.slice(0, length);
  subject.scope = 'below';
}
