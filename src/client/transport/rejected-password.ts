// Spaces out the logins with a password that the server keeps rejecting, because each costs Go etcd
// a bcrypt. Long-lived objects retry every second, for as long as their program runs.
//
// The pause is a tenth of the time so far, so it prolongs a loss of access by no more than that.
// Another password is never held back, and neither is an occasional attempt.

import type { Clock } from '../../host/host.js';

/** Rejections are spaced out once they have lasted this long, and until a gap of this length. */
const STREAK_US = 10_000_000;
const PAUSE_PART = 1 / 10;
const PAUSE_US_MAX = 30_000_000;

interface Streak {
  readonly user: string;
  readonly password: string;
  attemptUs: number;
  firstRejectionUs: number | undefined;
  pauseEndUs: number;
}

export class RejectedPassword {
  private readonly clock: Pick<Clock, 'monotonicUs'>;
  private streak: Streak | undefined = undefined;

  constructor(clock: Pick<Clock, 'monotonicUs'>) {
    this.clock = clock;
  }

  /** Call it before each login. If true, the login counts as rejected, and is not sent. */
  holdsBack({ user, password }: { readonly user: string; readonly password: string }): boolean {
    const nowUs = this.clock.monotonicUs();
    const streak = this.streak;
    const isSame = streak?.user === user && streak.password === password;
    if (isSame && nowUs - streak.attemptUs < STREAK_US) {
      streak.attemptUs = nowUs;
      return nowUs < streak.pauseEndUs;
    }
    this.streak = { user, password, attemptUs: nowUs, firstRejectionUs: undefined, pauseEndUs: 0 };
    return false;
  }

  /** The server has rejected the password that was sent last. */
  noteRejection(): void {
    const streak = this.streak;
    if (streak === undefined) return;
    const nowUs = this.clock.monotonicUs();
    streak.firstRejectionUs ??= nowUs;
    const lastedUs = nowUs - streak.firstRejectionUs;
    if (lastedUs < STREAK_US) return;
    streak.pauseEndUs = nowUs + Math.min(lastedUs * PAUSE_PART, PAUSE_US_MAX);
  }

  clear(): void {
    this.streak = undefined;
  }
}
