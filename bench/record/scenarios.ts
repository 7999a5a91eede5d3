// The published scenarios, by their name in --rows and in the order of the run and the table.

import { COLD_READS } from './cold-reads.js';
import { COMPACTION } from './compaction.js';
import { lifecycle } from './lifecycle.js';
import * as light from './light-load.js';
import * as one from './one-member.js';
import type { Scenario } from './scenario.js';
import * as three from './three-members.js';

export const SCENARIOS: Readonly<Record<string, Scenario>> = {
  idle: light.IDLE,
  light: light.LIGHT,
  'cpu-limit': light.CPU_LIMIT,
  'one-member': one.MANY_CLIENTS,
  'first-list': one.FIRST_LIST,
  list: one.SEQUENTIAL_LIST,
  'list-random': one.RANDOM_LIST,
  'list-stream': one.STREAMED_LIST,
  'stream-once': one.SINGLE_STREAM,
  login: one.LOGIN,
  etcdctl: one.ETCDCTL,
  'one-client': three.ONE_CLIENT,
  '500KB': three.LARGE_PUTS,
  kubernetes: three.KUBERNETES,
  '8KB': three.WATCHED_UPDATES,
  'many-clients': three.MANY_CLIENTS,
  failover: three.FAILOVER,
  locks: three.LOCKS,
  renewals: three.RENEWALS,
  watch: three.WATCH,
  start: one.START,
  restart: one.RESTART,
  compaction: COMPACTION,
  cold: COLD_READS,
  capacity: three.CAPACITY,
  '8GiB': lifecycle(8),
  '20GiB': lifecycle(20),
};
