// All tables, in the order in which they run.

import type { Table } from '../rows.js';
import { auth } from './auth.js';
import { compact, compactNothing, rangeStream } from './compact.js';
import { expiredTokens } from './expired-tokens.js';
import { lease } from './lease.js';
import { election, lock, repeatedLock } from './lock.js';
import { alarm, cluster, healthCheck, maintenance } from './maintenance.js';
import { leaderPairs, memberPairs, pairs } from './pairs.js';
import { principals } from './principals.js';
import { protocol } from './protocol.js';
import { member } from './member.js';
import { deleteRange, put } from './put-delete.js';
import { range } from './range.js';
import { signedTokens } from './signed-tokens.js';
import { txn } from './txn.js';
import { txnCompare } from './txn-compare.js';
import { txnNesting } from './txn-nesting.js';
import { watches } from './watch.js';

export const TABLES: readonly Table[] = [
  range,
  put,
  deleteRange,
  txnCompare,
  txn,
  txnNesting,
  rangeStream,
  compact,
  lease,
  maintenance,
  alarm,
  healthCheck,
  member,
  protocol,
  watches,
  pairs,
  leaderPairs,
  cluster,
  memberPairs,
  lock,
  election,
  auth,
  principals,
  repeatedLock,
  signedTokens,
  expiredTokens,
  compactNothing,
];
