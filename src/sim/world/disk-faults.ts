// What goes wrong on a simulated disk is decided from outside, operation by operation: the disk
// asks, and does what the verdict says. So a test can sweep a crash over every operation of a
// scenario, and the simulation can draw errors from its own stream of chance.

import { DiskError } from '../../host/host.js';

export type DiskOperationKind =
  | 'open'
  | 'read'
  | 'write'
  | 'sync'
  | 'truncate'
  | 'rename'
  | 'remove'
  | 'make directory'
  | 'sync directory';

export interface DiskOperation {
  /** Counts the operations of one boot, from 1. */
  readonly number: number;
  readonly kind: DiskOperationKind;
  readonly path: string;
  readonly positionBytes: number;
  readonly sizeBytes: number;
}

/**
 * 'crash': the member dies, before the operation did anything, after it did all (but before anyone
 * heard of it), or, of a write or sync, in the middle. A failed write may have done some of
 * it, in whole pages; a short one in sectors.
 */
export type DiskVerdict =
  | { readonly kind: 'error'; readonly code: 'EIO' | 'ENOSPC'; readonly isShortWrite?: boolean }
  | { readonly kind: 'crash'; readonly when: 'before' | 'after' | 'torn' };

/**
 * Where a crash could fall: before an operation did anything, while the disk has it, and when it is
 * done but nobody has heard of it.
 */
export type DiskMoment = 'before' | 'under way' | 'after';

export interface DiskFaults {
  /** undefined: it goes well. */
  judge(operation: DiskOperation): DiskVerdict | undefined;
  /**
   * Looks at the drive at each moment of each operation. A call that answers at once is not seen
   * under way, unless it writes.
   */
  see?(operation: DiskOperation, moment: DiskMoment): void;
  /** The member is about to hear that something it has written here is lost, by whatever cause. */
  lost?(loss: DiskLoss): void;
}

export interface DiskLoss {
  readonly kind: 'write' | 'sync';
  readonly path: string;
  /** Of a write. */
  readonly positionBytes: number;
  readonly sizeBytes: number;
  readonly code: string;
}

/** Thrown out of the operation at which a member dies; whoever runs the member catches it. */
export class SimCrash extends Error {
  override readonly name = 'SimCrash';
}

export const NO_DISK_FAULTS: DiskFaults = { judge: () => undefined };

/** One verdict at one operation, of any kind or of the given ones. */
export function faultAt(
  number: number,
  verdict: DiskVerdict,
  kinds?: readonly DiskOperationKind[],
): DiskFaults {
  let seen = 0;
  return {
    judge(operation) {
      if (kinds !== undefined && !kinds.includes(operation.kind)) return undefined;
      seen++;
      return seen === number ? verdict : undefined;
    },
  };
}

/** The error that a verdict stands for. */
export function errorOf(
  verdict: DiskVerdict | undefined,
  call: string,
  path: string,
): DiskError | undefined {
  return verdict?.kind === 'error' ? new DiskError(verdict.code, call, path) : undefined;
}
