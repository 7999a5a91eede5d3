// Rule 6: a member whose log or database could not be written stops, before anything else.
//
// One write may be repeated, once: what found no room in the log, when the next segment has given
// its room back. Until that is written nothing may be promised of it; rules 1 and 3 see to that.

import type { DiskLoss, DiskMoment, DiskOperation } from '../world/disk-faults.js';
import type { SimulatedMember } from '../simulated-member.js';
import { violation } from '../violation.js';
import type { World } from '../world/world.js';

/** Of what promises are kept in. */
const MUST_SUCCEED = /\/(db|[0-9a-f]{16}-[0-9a-f]{16}\.wal)$/;
const LOG = /\.wal$/;
const NEXT_SEGMENT = /\/spare\.tmp$/;
/** From the moment in which it hears of a loss: nothing may come between. */
const STOP_US_MAX = 1000;

export interface FailedWritesOptions {
  readonly world: World;
  readonly member: () => SimulatedMember;
}

/** Of one life of a member. */
export class FailedWrites {
  private readonly options: FailedWritesOptions;
  /** It found no room, and was not begun again yet. */
  private refused: DiskLoss | undefined;
  /** It was begun again. There is no third time. */
  private repeated: DiskLoss | undefined;
  /** Room is being given back. */
  private givingBack: DiskOperation | undefined;

  constructor(options: FailedWritesOptions) {
    this.options = options;
  }

  lost(loss: DiskLoss): void {
    const { kind, path, code } = loss;
    if (!MUST_SUCCEED.test(path)) return;
    const isFirst = !isSameWrite(this.repeated, loss);
    const mayRepeat = isFirst && kind === 'write' && code === 'ENOSPC' && LOG.test(path);
    if (mayRepeat) this.refused = loss;
    const { boots } = this.options.member();
    const look = (): void => {
      const member = this.options.member();
      if (member.boots !== boots || !member.isRunning) return;
      if (mayRepeat && this.refused !== loss) return;
      if (!mayRepeat || this.givingBack === undefined) {
        violation(`rule 6: the member goes on behind a failed ${kind} of ${path}`);
      }
      this.options.world.after(STOP_US_MAX, look);
    };
    this.options.world.after(STOP_US_MAX, look);
  }

  see(operation: DiskOperation, moment: DiskMoment): void {
    if (moment === 'before' && isSameWrite(this.refused, operation)) {
      this.repeated = this.refused;
      this.refused = undefined;
    }
    if (!NEXT_SEGMENT.test(operation.path)) return;
    if (moment === 'before') this.givingBack = operation;
    else if (moment === 'after' && this.givingBack === operation) this.givingBack = undefined;
  }
}

function isSameWrite(one: DiskLoss | undefined, other: DiskLoss | DiskOperation): boolean {
  return (
    one !== undefined &&
    other.kind === 'write' &&
    one.path === other.path &&
    one.positionBytes === other.positionBytes &&
    one.sizeBytes === other.sizeBytes
  );
}
