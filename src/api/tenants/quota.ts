// Admits one tenant's writes against its quota. This happens before proposing, because a committed
// entry must have the same effect as on Go etcd.
//
// A write in flight reserves its full size, since the value that it replaces may be deleted first. A
// write is admitted if its growth fits beside usage and reservations, rejected if it does not fit
// beside usage alone, and otherwise waits for the reservations to resolve. Writes through one member
// therefore never exceed the quota, and are never rejected while there is space.
//
// Each write also adds a version to the database, even if the tenant's usage stays the same. That
// size is reserved in the same way (server/maintenance/tenant-space).

import { LIMIT_NAMES, type Tenant } from '../../auth/tenants.js';
import {
  Code,
  Errors,
  type EtcdError,
  rejectionError,
  type StatusCode,
  TENANT_NO_SPACE,
} from '../../base/errors.js';
import { REQUESTS_RESUMED_PER_TURN, TENANT_BATCH_MS } from '../../base/limits.js';
import { requestTimeoutMs } from '../../config/member-options.js';
import type { TimerHandle } from '../../host/host.js';
import { runningClock } from '../../host/running-clock.js';
import type { ServerCall } from '../../rpc/server-call.js';
import type { TenantSpace } from '../../server/maintenance/tenant-space.js';
import type { Shortage } from '../../server/reclaim/tenant-rules.js';
import { LEASE_COST_BYTES, putCostBytes } from '../../server/state/quota.js';
import {
  addUsage,
  combineUsage,
  NO_USAGE,
  type Usage,
  usageOfKey,
} from '../../server/state/tenant-usage.js';
import { newRangeRequest, type PutRequest, type RequestOp } from '../../wire/gen/etcdserverpb.js';
import type { ApiServer } from '../server-views.js';

/** Reports how an admitted write ended. It may be called more than once. */
export type Release = (code: StatusCode) => void;

interface Write {
  readonly tenant: Tenant;
  readonly call: ServerCall;
  /** With stored keys. */
  readonly operation: Partial<RequestOp>;
  readonly run: (release: Release) => void;
}

/** After these the entry may still commit. */
export const UNKNOWN_OUTCOMES: readonly StatusCode[] = [
  Code.canceled,
  Code.deadlineExceeded,
  Code.unavailable,
];

export class Quota {
  private readonly server: ApiServer;
  private readonly backend: TenantSpace;
  private reserved = NO_USAGE;
  /** The largest value among the writes in flight, which a put with `ignore_value` may copy. */
  private valueBytesMax = 0;
  private inFlightCount = 0;
  private isRetryDue = false;
  /** Oldest first. The tenant's share of the request budget bounds them. */
  private readonly waiting = new Set<Write>();
  private isDrainDue = false;

  constructor(server: ApiServer) {
    this.server = server;
    this.backend = server.housekeeping.tenantSpace;
  }

  /** Calls `run`, now or later, or fails the call. */
  admit(write: Write): void {
    const { tenant, operation, run } = write;
    const size = costOf(operation, ({ key, value }) => usageOfKey(tenant, key, value.length));
    if (size.keys + size.leases === 0) run(() => undefined);
    else if (this.waiting.size > 0 || !this.decide(write, false)) this.wait(write);
  }

  private wait(write: Write): void {
    this.waiting.add(write);
    write.call.onCancel(() => this.waiting.delete(write));
  }

  /** False: the write must wait for the next `drain`. */
  private decide(write: Write, isSynced: boolean): boolean {
    const { tenantUsage, tenants } = this.server.state;
    const latest = tenants.find(write.tenant.name);
    const tenant = latest?.id === write.tenant.id ? latest : write.tenant;
    const storedBytes = this.storedBytesOf(write.operation);
    const verdict = this.backend.decide(tenant, storedBytes);
    if (verdict === 'later') {
      this.retryLater();
      return false;
    }
    if (verdict !== 'fits') {
      this.reject(write, verdict, shortageError(tenant, verdict));
      return true;
    }
    if (tenant.maxBytes === 0 && tenant.maxKeys === 0) {
      write.run(this.reserve(write.operation, NO_USAGE, storedBytes));
      return true;
    }
    const usage = tenantUsage.of(tenant, () => this.drainLater());
    if (usage === undefined) return false;
    const sizeOf = ({ key, value, ignoreValue }: PutRequest): Usage =>
      ignoreValue ? NO_USAGE : usageOfKey(tenant, key, value.length);
    const growth = costOf(write.operation, (put) =>
      combineUsage(sizeOf(put), tenantUsage.ofKey(tenant, put.key), (a, b) => Math.max(0, a - b)),
    );
    const excess = excessOf(tenant, usage, growth);
    if (excess === undefined) {
      if (excessOf(tenant, addUsage(usage, this.reserved), growth) !== undefined) return false;
      write.run(this.reserve(write.operation, costOf(write.operation, sizeOf), storedBytes));
    } else if (isSynced) this.reject(write, 'quota', excess);
    else {
      // The client may have freed space, or root raised the limit, through another member.
      this.server.read((error) => {
        if (error !== undefined) write.call.fail(error);
        else if (!write.call.isOver() && !this.decide(write, true)) this.wait(write);
      });
    }
    return true;
  }

  /** What an operation adds to the database. */
  private storedBytesOf(operation: Partial<RequestOp>): number {
    const { store } = this.server.state;
    const copiedBytes = (key: string): number =>
      Math.max(this.valueBytesMax, store.recordBytes(newRangeRequest({ key })) ?? 0);
    return costOf(operation, (put) => ({
      ...NO_USAGE,
      bytes: putCostBytes(put) + (put.ignoreValue ? copiedBytes(put.key) : 0),
    })).bytes;
  }

  private reserve(operation: Partial<RequestOp>, size: Usage, storedBytes: number): Release {
    const { host, options } = this.server;
    this.backend.reserve(storedBytes);
    this.inFlightCount++;
    for (const { value } of putsOf(operation)) {
      this.valueBytesMax = Math.max(this.valueBytesMax, value.length);
    }
    this.reserved = addUsage(this.reserved, size);
    let isHeld = true;
    let timer: TimerHandle | undefined;
    const release: Release = (code) => {
      if (!isHeld) return;
      if (UNKNOWN_OUTCOMES.includes(code)) {
        timer ??= runningClock(host).after(requestTimeoutMs(options), () => release(Code.ok));
        return;
      }
      isHeld = false;
      timer?.cancel();
      this.backend.release(storedBytes);
      if (--this.inFlightCount === 0) this.valueBytesMax = 0;
      this.reserved = addUsage(this.reserved, size, -1);
      this.drainLater();
    };
    return release;
  }

  /** Commits and the writes of other tenants do not notify this one. */
  private retryLater(): void {
    if (this.isRetryDue) return;
    this.isRetryDue = true;
    this.server.host.timers.after(TENANT_BATCH_MS, () => {
      this.isRetryDue = false;
      this.drain();
    });
  }

  private drainLater(): void {
    if (this.isDrainDue || this.waiting.size === 0) return;
    this.isDrainDue = true;
    this.server.host.timers.after(0, () => this.drain());
  }

  private drain(): void {
    this.isDrainDue = false;
    let decisionsLeft = REQUESTS_RESUMED_PER_TURN;
    for (const write of this.waiting) {
      if (!this.server.isRunning()) write.call.fail(Errors.stopped);
      else if (decisionsLeft-- === 0) {
        this.drainLater();
        return;
      }
      if (!write.call.isOver() && !this.decide(write, false)) return;
      this.waiting.delete(write);
    }
  }

  private reject({ tenant, call }: Write, reason: Shortage | 'quota', error: EtcdError): void {
    this.server.metrics.tenants.rejected.of(reason, tenant.name).value += 1;
    call.fail(error);
  }
}

export function putsOf({ requestPut, requestTxn }: Partial<RequestOp>): PutRequest[] {
  if (requestPut !== undefined) return [requestPut];
  return requestTxn ? [...requestTxn.success, ...requestTxn.failure].flatMap(putsOf) : [];
}

/** The cost of the puts of an operation. A transaction costs as much as its larger branch. */
function costOf(
  { requestPut, requestTxn }: Partial<RequestOp>,
  cost: (put: PutRequest) => Usage,
): Usage {
  if (requestPut !== undefined) return cost(requestPut);
  if (requestTxn === undefined) return NO_USAGE;
  const branch = (operations: readonly RequestOp[]): Usage =>
    operations.reduce((sum, operation) => addUsage(sum, costOf(operation, cost)), NO_USAGE);
  return combineUsage(branch(requestTxn.success), branch(requestTxn.failure), Math.max);
}

function shortageError({ name }: Tenant, shortage: Shortage): EtcdError {
  const detail =
    shortage === 'history'
      ? `: tenant ${name} has too much history for the space that is left; retry later, or ask an administrator to compact the database`
      : '; root must compact it or raise --quota-backend-bytes';
  return rejectionError(Code.resourceExhausted, TENANT_NO_SPACE + detail, 'tenantQuota');
}

function excessOf(tenant: Tenant, usage: Usage, growth: Usage): EtcdError | undefined {
  const bounds = [
    ['bytes', 'maxBytes', tenant.maxBytes],
    ['keys', 'maxKeys', tenant.maxKeys],
    ['leases', 'maxKeys', tenant.maxKeys],
    ['leases', 'maxBytes', Math.ceil(tenant.maxBytes / LEASE_COST_BYTES)],
  ] as const;
  for (const [unit, limit, max] of bounds) {
    if (max === 0 || growth[unit] === 0 || usage[unit] + growth[unit] <= max) continue;
    return rejectionError(
      Code.resourceExhausted,
      `etcdserver: tenant ${tenant.name} exceeded its quota (${LIMIT_NAMES[limit]}): ` +
        `${usage[unit]} of ${max} ${unit} used, ${growth[unit]} more requested`,
      'tenantQuota',
    );
  }
  return undefined;
}
