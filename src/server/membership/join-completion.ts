// The second half of --join: a learner catches up, checks its membership against the leader's, and
// promotes itself unless it is a read replica. This runs at every start, so it resumes after a crash.
//
// Members enforce --max-learners when they apply a change. One with a different limit can therefore
// derive a different membership from the same log, and must not become a voter.
//
// The learner proposes the promotion through Raft, as any member forwards a change. MemberPromote
// would accept 90% of the log as caught up, and cannot forward a certificate login to the leader.

import { fromUtf8 } from '../../base/bytes.js';
import { isEtcdError } from '../../base/errors.js';
import { JOIN_RETRY_MS } from '../../base/limits.js';
import type { Logger } from '../../base/log.js';
import { hex } from '../../base/units.js';
import { type MemberRecord, parseMembers } from '../../cluster/member-record.js';
import type { Membership } from '../../cluster/membership.js';
import { type MemberOptions, requestTimeoutMs } from '../../config/member-options.js';
import type { Host, TimerHandle } from '../../host/host.js';
import { runningClock } from '../../host/running-clock.js';
import type { AskLeader } from '../consensus/ask-leader.js';
import type { ReadAnswer } from '../requests/read.js';
import type { Reconfiguration } from './reconfigure.js';

export interface JoinCompletionPorts {
  readonly host: Pick<Host, 'clock' | 'timers'>;
  readonly log: Logger;
  readonly options: MemberOptions;
  readonly membership: () => Membership;
  readonly read: (answer: ReadAnswer) => void;
  readonly askLeader: AskLeader;
  readonly reconfiguration: Reconfiguration;
}

/** A single failure is normal during a concurrent change or an election. */
const FAILURES_PER_WARNING = 10;

/** The IDs and roles of the members, in a form that can be compared. */
export function membershipText(members: readonly MemberRecord[]): string {
  return members
    .map(({ id, isLearner }) => `${hex(id)} ${isLearner ? 'learner' : 'voter'}`)
    .sort()
    .join(', ');
}

export class JoinCompletion {
  private readonly ports: JoinCompletionPorts;
  private done: (() => void) | undefined;
  private pending: { cancel(): void } | undefined;
  private timer: TimerHandle | undefined;
  private failures = 0;

  constructor(ports: JoinCompletionPorts, done: () => void) {
    this.ports = ports;
    this.done = done;
  }

  step(): void {
    const { host, log, options, membership, read } = this.ports;
    if (membership().isLocalVoter()) {
      // A first start without --join leaves such a directory.
      if (membership().members().length === 1) {
        log.warn(
          'ignoring --join because the data directory holds a single-member cluster; to join another cluster, use an empty --data-dir',
          { 'data-dir': options.dataDir },
        );
      }
      this.finish();
      return;
    }
    const startUs = runningClock(host).monotonicUs();
    read((error) => {
      if (this.done === undefined) return;
      const tookMs = (runningClock(host).monotonicUs() - startUs) / 1000;
      if (error === undefined && tookMs <= options.electionTimeoutMs) this.compareWithLeader();
      else this.retry('this member has not caught up with the leader');
    });
  }

  stop(): void {
    this.done = undefined;
    this.cancelStep();
  }

  private compareWithLeader(): void {
    const { host, options, membership, askLeader } = this.ports;
    const latestUs = runningClock(host).monotonicUs() + requestTimeoutMs(options) * 1000;
    this.pending = askLeader({ method: 'GET', path: '/members', latestUs }, (response) => {
      const members = response && parseMembers(fromUtf8(response.body));
      const local = membershipText(membership().members());
      if (members === undefined) this.retry('the leader does not respond at its peer URLs');
      else if (membershipText(members) !== local) {
        this.retry(
          `the leader has the members [${membershipText(members)}], but this member has [${local}]; ` +
            'check that --max-learners is the same on all members',
        );
      } else if (options.readReplica === undefined) this.promote();
      else this.finish();
      return true;
    });
  }

  private promote(): void {
    const { host, log, options, membership, reconfiguration } = this.ports;
    // Reconfiguration repeats a proposal indefinitely, but this member may fall behind meanwhile.
    this.timer = host.timers.after(options.electionTimeoutMs, () =>
      this.retry('the promotion has not been committed'),
    );
    this.pending = reconfiguration.promote(membership().localId, (outcome) => {
      if (isEtcdError(outcome)) this.retry(outcome.message);
      else {
        log.info('promoted this member to a voter');
        this.finish();
      }
    });
  }

  private retry(reason: string): void {
    if (this.done === undefined) return;
    const { host, log } = this.ports;
    this.cancelStep();
    if (++this.failures % FAILURES_PER_WARNING === 0)
      log.warn('waiting to join the cluster', { reason });
    this.timer = host.timers.after(JOIN_RETRY_MS, () => this.step());
  }

  private cancelStep(): void {
    this.pending?.cancel();
    this.timer?.cancel();
  }

  private finish(): void {
    const { done } = this;
    this.stop();
    done?.();
  }
}
