// What a running cluster reports about the limits that a new member must fit. No I/O.

import { sizeText } from '../base/quantities.js';
import type { StatusResponse } from '../wire/gen/etcdserverpb.js';

export const LEARNER_LIMIT_METRIC = 'etcd_server_max_learners';

export interface DatabaseSize {
  readonly sizeBytes: number;
  /** Negative without a quota. etcd 3.5 reports none, which is 0. */
  readonly quotaBytes: number;
  readonly hasSpaceAlarm: boolean;
}

export function databaseSizeOf({ dbSize, dbSizeQuota, errors }: StatusResponse): DatabaseSize {
  const hasSpaceAlarm = errors.some((error) => error.includes('NOSPACE'));
  return { sizeBytes: dbSize, quotaBytes: dbSizeQuota, hasSpaceAlarm };
}

/** A member with the quota of the others may join a full cluster, because it makes nothing worse. */
export function quotaError(database: DatabaseSize, ownQuotaBytes: number): string | undefined {
  const { sizeBytes, quotaBytes, hasSpaceAlarm } = database;
  const isAsLarge = quotaBytes > 0 ? ownQuotaBytes >= quotaBytes : hasSpaceAlarm;
  if (sizeBytes < ownQuotaBytes || isAsLarge) return undefined;
  const value = quotaBytes === 0 ? '' : `=${quotaBytes}`;
  return `its database has ${sizeText(sizeBytes)}, and the quota of this member is ${sizeText(ownQuotaBytes)}, so it would stop all writes with a NOSPACE alarm; set --quota-backend-bytes${value} as on the other members`;
}

/** The lowest limit in these responses of /metrics. Go etcd reports none. */
export function learnerLimitOf(responses: readonly string[]): number | undefined {
  const pattern = new RegExp(`^${LEARNER_LIMIT_METRIC} (\\d+)$`, 'm');
  const limits = responses.flatMap((text) => pattern.exec(text)?.[1] ?? []);
  return limits.length === 0 ? undefined : Math.min(...limits.map(Number));
}
