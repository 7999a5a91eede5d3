// Tells a link that has just begun to lose packets from one that is broken.
//
// Both can be silent for seconds, and link reports need some time to show whether the voter's other links
// lose packets too. Of many dials, a lossy link passes some, and any other fault all or none.

import type { MemberId } from '../../base/units.js';
import { electionTimeoutUs, type FailoverContext } from './context.js';

/** With 25 % loss in each direction, all or none pass in one of 10,000 tests. */
const DIALS = 16;
/** The kernel repeats a lost SYN after a second. */
const DIAL_TIMEOUT_MS = 900;
/** In election timeouts: how long a test counts, and when a lossy link is tested again. */
const VALID_FOR = 15;
const LOSSY_RETEST_AFTER = 120;

interface Test {
  readonly startUs: number;
  accepted: number;
}

export class PacketLoss {
  private readonly context: FailoverContext;
  private readonly tests = new Map<MemberId, Test>();

  constructor(context: FailoverContext) {
    this.context = context;
  }

  /** The first call starts the test, and those after a round trip have its result. */
  hasJustBegun(id: MemberId): boolean {
    const nowUs = this.context.host.clock.monotonicUs();
    const { startUs, accepted } = this.tests.get(id) ?? this.start(id, nowUs);
    const age = (nowUs - startUs) / electionTimeoutUs(this.context);
    const isLossy = accepted > 0 && accepted < DIALS;
    if (age < VALID_FOR) return isLossy;
    if (!isLossy || age >= LOSSY_RETEST_AFTER) this.start(id, nowUs);
    return false;
  }

  private start(id: MemberId, startUs: number): Test {
    const test = { startUs, accepted: 0 };
    this.tests.set(id, test);
    for (let i = 0; i < DIALS; i++)
      this.context.transport.machineProbe?.(id)?.(DIAL_TIMEOUT_MS, (isAccepted) => {
        if (isAccepted) test.accepted++;
      });
    return test;
  }
}
