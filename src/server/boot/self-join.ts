// The first half of --join: a member without data adds itself to a running cluster as a learner.
// membership/join-completion.ts is the second half.
//
// Every step starts from a linearizable member list and makes at most one change. No progress is
// stored locally, so a crash, a lost response or a concurrent join only leads to another step. A
// repeated MemberAdd has no effect, because peer URLs are unique.
//
// An ID that has started is never reused without its WAL: the cluster relies on its votes and
// acknowledgements.

import { Errors } from '../../base/errors.js';
import { JOIN_RETRY_MS } from '../../base/limits.js';
import { hex } from '../../base/units.js';
import type { Founding } from '../../cluster/founding.js';
import type { RunningCluster } from '../../cluster/joining.js';
import type { MemberRecord } from '../../cluster/member-record.js';
import { areAlike } from '../../cluster/url-match.js';
import { type JoinOptions, requestTimeoutMs } from '../../config/member-options.js';
import { membershipText } from '../membership/join-completion.js';
import { type BootstrapPorts, replicaIsVoter } from './join.js';
import { clientCalls, type MembershipCall, type MembershipCalls } from './membership-calls.js';
import { askWhetherFit } from './other-members.js';
import { checkReplacement, describeMember } from './replacement.js';
import { type DatabaseSize, quotaError } from '../../cluster/capacity.js';
import { effectiveQuotaBytes } from '../state/quota.js';

/** Past --join-timeout, a call still gets this long to report why it fails. */
const JOIN_CALL_MS_MIN = 1000;

type Done = (result: Founding | string) => void;

const CREDENTIAL_ERRORS: readonly string[] = [
  Errors.authFailed.message,
  Errors.userEmpty.message,
  Errors.userNotFound.message,
  Errors.permissionDenied.message,
];
const SAME_LIMIT = 'set the same --max-learners on all members';

/** For a join that has its own `membershipCalls`. */
export function joinOptionsOf(endpoints: readonly string[], timeoutMs: number): JoinOptions {
  return { endpoints, replaces: true, timeoutMs, tls: undefined, account: undefined };
}

/** Calls `done` once, later, with the member's identity or the reason why it cannot join. */
export function selfJoin(
  ports: BootstrapPorts,
  options: JoinOptions,
  done: Done,
): { cancel(): void } {
  const calls = ports.membershipCalls ?? clientCalls(ports.host, options);
  const finish: Done = (result) =>
    done(typeof result === 'string' ? `cannot join the cluster: ${result}` : result);
  if (typeof calls === 'string') return ports.host.timers.after(0, () => finish(calls));
  const join = new SelfJoin(ports, options, calls, finish);
  join.step();
  return join;
}

class SelfJoin {
  private readonly ports: BootstrapPorts;
  private readonly options: JoinOptions;
  private readonly calls: MembershipCalls;
  private readonly startUs: number;
  private done: Done | undefined;
  private pending: { cancel(): void } | undefined;
  private hasRequestedAdd = false;
  /** The membership to which the cluster last refused to add a learner. */
  private fullMembership: string | undefined;
  /** The member's flag. The command has none, and takes the limit that the cluster reports. */
  private learnersMax: number;
  private lastReason = '';
  private hasWarnedOfQuota = false;

  constructor(ports: BootstrapPorts, options: JoinOptions, calls: MembershipCalls, done: Done) {
    this.ports = ports;
    this.options = options;
    this.calls = calls;
    this.startUs = ports.host.clock.monotonicUs();
    this.done = done;
    this.learnersMax = ports.member.learnersMax;
  }

  step(): void {
    this.call<RunningCluster>(
      (call) => this.calls.list(true, call),
      (cluster) => this.decide(cluster),
      (error) =>
        this.diagnose(`cannot list the members at ${this.options.endpoints.join()}: ${error}`),
    );
  }

  cancel(): void {
    if (this.done === undefined) return;
    this.done = undefined;
    this.pending?.cancel();
    this.calls.close();
  }

  /** Distinguishes a lost quorum from unreachable endpoints. A stale list never causes a change. */
  private diagnose(reason: string): void {
    this.call<RunningCluster>(
      (call) => this.calls.list(false, call),
      ({ members }) => {
        const wait = (): void => this.retry(`${reason}; the cluster may have lost its quorum`);
        const old = members.find((member) => this.conflictsWith(member));
        if (old === undefined || !this.options.replaces) wait();
        else this.ifReplaceable(members, old, wait);
      },
      () => this.retry(reason),
    );
  }

  private decide(cluster: RunningCluster): void {
    const { members } = cluster;
    const { member: local, startedAs, isCommand } = this.ports;
    const own = members.find((member) => this.isOwn(member));
    const conflicts = members.filter((member) => this.conflictsWith(member));
    const learners = members.filter(({ isLearner }) => isLearner).length;
    if (learners > local.learnersMax && !isCommand) {
      this.end(
        `it has ${learners} learners, but --max-learners is ${local.learnersMax}; ${SAME_LIMIT}`,
      );
    } else if (own !== undefined) this.adopt(cluster, own);
    else if (startedAs !== undefined) {
      this.end(
        `${local.dataDir} belongs to member ${hex(startedAs)}, which is not in this cluster; check --join, or delete the directory`,
      );
    } else if (conflicts.length > 1) {
      this.end(
        `the name and peer URLs match several members: ${conflicts.map(describeMember).join(', ')}`,
      );
    } else if (conflicts.length === 0) this.ifAdmissible(members, () => this.add(members));
    else this.replace(members, conflicts[0]);
  }

  private isOwn({ id, name, peerUrls, clientUrls }: MemberRecord): boolean {
    const { member, startedAs } = this.ports;
    if (startedAs !== undefined) return id === startedAs;
    // The lost disk may have acknowledged entries before its member published a name.
    if (this.options.replaces && !this.hasRequestedAdd) return false;
    return name === '' && clientUrls.length === 0 && areAlike(peerUrls, member.advertisePeerUrls);
  }

  private conflictsWith({ name, peerUrls }: MemberRecord): boolean {
    const { member, membershipCalls, isCommand } = this.ports;
    // A repair replaces only this member, whose name need not be unique.
    const isNamesake = name !== '' && name === member.name && (isCommand || !membershipCalls);
    return isNamesake || peerUrls.some((url) => member.advertisePeerUrls.includes(url));
  }

  private adopt(cluster: RunningCluster, own: MemberRecord): void {
    if (this.ports.member.readReplica !== undefined && !own.isLearner) {
      this.end(replicaIsVoter(own.id));
      return;
    }
    const start = (): void => this.end({ ...cluster, localId: own.id, isJoining: true });
    const others = cluster.members.filter((member) => member !== own);
    if (this.hasRequestedAdd) start();
    else this.ifFit(others, start);
  }

  private add(members: readonly MemberRecord[]): void {
    const { log, member } = this.ports;
    if (membershipText(members) === this.fullMembership) {
      this.refuseLimit();
      return;
    }
    const peerUrls = [...member.advertisePeerUrls];
    this.hasRequestedAdd = true;
    this.call(
      (call) => this.calls.addLearner(peerUrls, call),
      () => {
        log.info('added this member to the cluster as a learner', { 'peer-urls': peerUrls });
        this.step();
      },
      (error) => {
        if (error === Errors.tooManyLearners.message) this.fullMembership = membershipText(members);
        this.retry(`cannot add this member: ${error}`);
      },
    );
  }

  private refuseLimit(): void {
    this.end(`it accepts fewer learners than --max-learners=${this.learnersMax}; ${SAME_LIMIT}`);
  }

  private replace(members: readonly MemberRecord[], old: MemberRecord): void {
    if (!this.options.replaces) {
      this.end(
        `${describeMember(old)} has this name or peer URL, but ${this.ports.member.dataDir} has no data; ` +
          'check --data-dir, choose another name and URL, or pass --join-replace if its disk is lost',
      );
      return;
    }
    if (this.ports.member.readReplica !== undefined && !old.isLearner) {
      this.end(
        `refusing to replace ${describeMember(old)}: it is a voter, and a read replica does not vote; ` +
          'choose another name and URL, or remove it with etcdctl member remove',
      );
      return;
    }
    // The old member stays until its successor can be added.
    const others = members.filter((member) => member !== old);
    this.ifReplaceable(members, old, () => this.ifAdmissible(others, () => this.remove(old)));
  }

  private remove(old: MemberRecord): void {
    this.call(
      (call) => this.calls.remove(old.id, call),
      () => {
        this.ports.log.warn('removed the member that this one replaces', {
          'removed-member-id': hex(old.id),
        });
        this.step();
      },
      (error) => this.retry(`cannot remove ${describeMember(old)}: ${error}`),
    );
  }

  private ifReplaceable(
    members: readonly MemberRecord[],
    old: MemberRecord,
    next: () => void,
  ): void {
    this.pending = checkReplacement(this.ports, members, old, (error) => {
      if (error === undefined) next();
      else this.end(error);
    });
  }

  private ifAdmissible(others: readonly MemberRecord[], next: () => void): void {
    const { isCommand } = this.ports;
    const learners = others.filter(({ isLearner }) => isLearner);
    const check = (reported?: number): void => {
      if (isCommand) this.learnersMax = reported ?? this.learnersMax;
      const learnersMax = Math.min(this.learnersMax, reported ?? Infinity);
      if (learners.length < learnersMax) this.ifFit(others, next);
      else if (learnersMax < this.learnersMax) this.refuseLimit();
      else if (isCommand && reported === undefined) this.retry(unknownLimitText(learners));
      else this.retry(learnerLimitText(learners, learnersMax));
    };
    const { learnerLimit } = this.calls;
    if (learners.length === 0 || learnerLimit === undefined) check();
    else
      this.call<number | undefined>(
        (call) => learnerLimit(others, call),
        check,
        (error) => this.retry(error),
      );
  }

  /** The command leaves these checks to the member's first start, which has its flags. */
  private ifFit(others: readonly MemberRecord[], next: () => void): void {
    if (this.ports.isCommand) next();
    else this.ifWithinQuota(() => this.ifCompatible(others, next));
  }

  private ifWithinQuota(next: () => void): void {
    const { member, log } = this.ports;
    const { databaseSize } = this.calls;
    const ownBytes = effectiveQuotaBytes(member.quotaBackendBytes);
    if (databaseSize === undefined || ownBytes === undefined) {
      next();
      return;
    }
    const check = (database: DatabaseSize): void => {
      const error = quotaError(database, ownBytes);
      if (error !== undefined) {
        this.end(error);
        return;
      }
      if (ownBytes < database.quotaBytes && !this.hasWarnedOfQuota) {
        this.hasWarnedOfQuota = true;
        log.warn(
          'this member has a lower quota than the cluster, and stops all writes when it is full',
          {
            hint: `set --quota-backend-bytes=${database.quotaBytes}`,
          },
        );
      }
      next();
    };
    this.call(databaseSize, check, (error) =>
      this.retry(`cannot get the size of the database: ${error}`),
    );
  }

  /** Also shows that peer connections work, before a learner is added that could never start. */
  private ifCompatible(members: readonly MemberRecord[], next: () => void): void {
    const asking = { ...this.ports, timeoutMs: requestTimeoutMs(this.ports.member) };
    const others = members.filter(({ isLearner }) => !isLearner);
    this.pending = askWhetherFit(asking, { others, isLearner: true }, (error) => {
      if (error === undefined) next();
      else this.retry(`${error}; check the versions, the peer ports and the peer TLS flags`);
    });
  }

  private call<Result>(
    send: (call: MembershipCall<Result>) => void,
    succeeded: (result: Result) => void,
    failed: (error: string) => void,
  ): void {
    const allowedMs = Math.max(this.remainingMs(), JOIN_CALL_MS_MIN);
    send({
      timeoutMs: Math.min(requestTimeoutMs(this.ports.member), allowedMs),
      succeeded: (result) => this.done && succeeded(result),
      failed: (error, isFinal) => {
        if (this.done === undefined) return;
        if (isFinal) this.end(error);
        else if (!CREDENTIAL_ERRORS.includes(error)) failed(error);
        else if (this.ports.isCommand) this.end(`${error}; it needs a user with the root role`);
        else
          this.end(
            `${error}; --join-user or --join-cert must identify a user with the root role (--join-certs-dir also sets the certificate)`,
          );
      },
    });
  }

  private remainingMs(): number {
    const { timeoutMs } = this.options;
    if (timeoutMs <= 0) return Number.POSITIVE_INFINITY;
    return Math.ceil(timeoutMs - (this.ports.host.clock.monotonicUs() - this.startUs) / 1000);
  }

  private retry(reason: string): void {
    const { host, log } = this.ports;
    if (this.remainingMs() <= 0) {
      this.end(this.ports.membershipCalls ? reason : `--join-timeout has passed: ${reason}`);
      return;
    }
    if (reason !== this.lastReason) log.warn('waiting to join the cluster', { reason });
    this.lastReason = reason;
    const delayMs = JOIN_RETRY_MS + host.random.below(JOIN_RETRY_MS);
    this.pending = host.timers.after(delayMs, () => this.step());
  }

  private end(result: Founding | string): void {
    const { done } = this;
    this.cancel();
    done?.(result);
  }
}

function learnerLimitText(learners: readonly MemberRecord[], learnersMax: number): string {
  const step = learners.some(({ name }) => name === '')
    ? 'first start the unstarted one'
    : 'unless a learner is about to be promoted, raise it on all members';
  return `--max-learners=${learnersMax} is reached by [${learners.map(describeMember).join(', ')}]; ${step}. For other cases, see "The learner limit" in docs/operating/CLUSTER.md`;
}

function unknownLimitText(learners: readonly MemberRecord[]): string {
  const hasUnstarted = learners.some(({ name }) => name === '');
  const step = hasUnstarted ? 'first start the unstarted one' : 'wait for a promotion';
  return `the cluster has the learners [${learners.map(describeMember).join(', ')}], and no member reports its limit; ${step}, or pass the members' --max-learners to this command. For other cases, see "The learner limit" in docs/operating/CLUSTER.md`;
}
