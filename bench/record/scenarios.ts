// The published scenarios, by their name in --rows and in the order of the run and the table.

import * as one from './one-member.js';
import type { Scenario } from './scenario.js';
import * as three from './three-members.js';

export const SCENARIOS: Readonly<Record<string, Scenario>> = {
  list: one.SEQUENTIAL_LIST,
  'list-random': one.RANDOM_LIST,
  login: one.LOGIN,
  etcdctl: one.ETCDCTL,
  'one-client': three.ONE_CLIENT,
  '500KB': three.LARGE_PUTS,
  kubernetes: three.KUBERNETES,
  'many-clients': three.MANY_CLIENTS,
  failover: three.FAILOVER,
  locks: three.LOCKS,
  watch: three.WATCH,
  start: one.START,
  restart: one.RESTART,
};
