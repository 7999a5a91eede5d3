// Families of etcd that count what never happens on a member: always 0.
//
// They are here because dashboards, alert rules and etcd's own tests ask for them. No loop sends
// events, they leave in the turn in which they are applied, and none wait: who is slow reads them
// again. There is no store from before version 3, and a proxy counts on a page of its own.
// Source: etcd server/storage/mvcc/metrics.go, server/etcdserver/api/v3rpc/metrics.go,
// server/etcdserver/api/v2store/metrics.go, server/proxy/grpcproxy/metrics.go.

import { exponentialBounds, type Registry } from '../../base/metrics.js';

const SENDING_SECONDS = exponentialBounds(0.001, 2, 14);
const SENDING = 'etcd_debugging_server_watch_send_loop';

const NUMBERS: readonly (readonly [type: 'counter' | 'gauge', name: string, help: string])[] = [
  [
    'gauge',
    'etcd_debugging_mvcc_pending_events_total',
    'Total number of pending events to be sent.',
  ],
  ['counter', 'etcd_debugging_store_expires_total', 'Total number of expired keys.'],
  [
    'counter',
    'etcd_debugging_store_watch_requests_total',
    'Total number of incoming watch requests (new or reestablished).',
  ],
  ['gauge', 'etcd_debugging_store_watchers', 'Count of currently active watchers.'],
  ['gauge', 'etcd_grpc_proxy_cache_hits_total', 'Total number of cache hits'],
  ['gauge', 'etcd_grpc_proxy_cache_keys_total', 'Total number of keys/ranges cached'],
  ['gauge', 'etcd_grpc_proxy_cache_misses_total', 'Total number of cache misses'],
  ['counter', 'etcd_grpc_proxy_events_coalescing_total', 'Total number of events coalescing'],
  [
    'gauge',
    'etcd_grpc_proxy_watchers_coalescing_total',
    'Total number of current watchers coalescing',
  ],
];

/** With a label for the action, so the page shows none of them. */
const ACTIONS: readonly (readonly [name: string, help: string])[] = [
  ['reads_total', 'Total number of reads action by (get/getRecursive), local to this member.'],
  ['writes_total', 'Total number of writes (e.g. set/compareAndDelete) seen by this member.'],
  ['reads_failed_total', 'Failed read actions by (get/getRecursive), local to this member.'],
  ['writes_failed_total', 'Failed write actions (e.g. set/compareAndDelete), seen by this member.'],
];

const TIMES: readonly (readonly [name: string, help: string])[] = [
  [
    `${SENDING}_watch_stream_duration_seconds`,
    'The total duration in seconds of running through the send loop watch stream response all events.',
  ],
  [
    `${SENDING}_watch_stream_duration_per_event_seconds`,
    'The average duration in seconds of running through the send loop watch stream response, per event.',
  ],
  [
    `${SENDING}_control_stream_duration_seconds`,
    'The total duration in seconds of running through the send loop control stream response.',
  ],
  [
    `${SENDING}_progress_duration_seconds`,
    'The total duration in seconds of running through the progress loop control stream response.',
  ],
];

export function declareZeros(registry: Registry): void {
  for (const [type, name, help] of NUMBERS) registry[type](name, help);
  for (const [name, help] of ACTIONS) {
    registry.counters(`etcd_debugging_store_${name}`, help, ['action']);
  }
  for (const [name, help] of TIMES) registry.histogram(name, help, SENDING_SECONDS);
}
