// A member that is out of space tells the cluster, which then takes no further writes.
//
// One alarm does for all writes that find no room until it is applied (etcd proposes one for each,
// and goes on doing so while a client writes to a full member). Who was refused hears of it behind
// the alarm: then the cluster is closed already.
//
// Only an alarm that a member raised may end by itself. Its log entry has an author, which Go etcd
// ignores. The database does not store that, so a restart must guess: see `adoptStored`.

import { isEtcdError } from '../../base/errors.js';
import type { Logger } from '../../base/log.js';
import { hex, type MemberId } from '../../base/units.js';
import type { MemberOptions } from '../../config/member-options.js';
import type { Host } from '../../host/host.js';
import { AlarmAction, AlarmType, encodeAlarmRequest } from '../../wire/gen/etcdserverpb.js';
import { RequestKind } from '../../wire/internal-raft-request.js';
import { QUOTA_AUTHOR } from '../state/alarms.js';
import type { Answer } from '../state/applied.js';
import { effectiveQuotaBytes } from '../state/quota.js';
import type { State } from '../state/state.js';
import type { Proposal } from './propose.js';

const DISARM_INTERVAL_US = 1_000_000;
/** The usual procedure ends with `alarm disarm`, and scripts expect that to list the alarm. */
const OPERATOR_WAIT_US = 10_000_000;

export interface AlarmedMember {
  readonly host: Host;
  readonly log: Logger;
  readonly localId: MemberId;
  readonly options: MemberOptions;
  readonly state: State;
  isConnectedTo(id: MemberId): boolean;
  write(request: Proposal, answer: Answer): void;
}

export interface AutomaticAlarm {
  readonly memberId: MemberId;
  readonly member: 'local' | 'connected' | 'down' | 'former';
}

export class SpaceAlarm {
  /** The size of the file when this process last raised an alarm. */
  alarmedBytes = Infinity;
  private readonly member: AlarmedMember;
  private waiting: (() => void)[] = [];
  private disarmFromUs = 0;
  /** Since when an alarm could have ended. */
  private endedAtUs: number | undefined;

  constructor(member: AlarmedMember) {
    this.member = member;
  }

  /** `then` runs when the alarm is applied, or was refused; at once, if it is raised already. */
  raise(then: () => void): void {
    const { member } = this;
    const { log, localId: memberId, options } = member;
    if (member.state.alarms.has(memberId, AlarmType.nospace)) {
      then();
      return;
    }
    this.waiting.push(then);
    if (this.waiting.length > 1) return;
    this.alarmedBytes = member.state.backend.sizeBytes();
    log.warn('message exceeded backend quota; raising alarm', {
      'quota-size-bytes': effectiveQuotaBytes(options.quotaBackendBytes),
      hint: options.autoReclaim
        ? '--auto-reclaim cannot free enough space; etcdctl doctor shows why'
        : 'etcdctl doctor shows the remedy; --auto-reclaim keeps history from filling the quota',
    });
    const alarm = { action: AlarmAction.activate, memberId, alarm: AlarmType.nospace };
    const bytes = encodeAlarmRequest(alarm);
    member.write({ kind: RequestKind.alarm, bytes, author: QUOTA_AUTHOR }, () => {
      // The alarm may have arrived in a snapshot, without its author.
      member.state.alarms.markAutomatic(memberId);
      for (const run of this.waiting.splice(0)) run();
    });
  }

  /** Treats the stored alarms of this member, and of members that are gone, as automatic. */
  adoptStored(): void {
    const { alarms } = this.member.state;
    for (const { memberId } of alarms.list(AlarmType.nospace))
      if (memberId !== 0n && ['local', 'former'].includes(this.standingOf(memberId)))
        alarms.markAutomatic(memberId);
    this.disarmFromUs = 0;
  }

  /** Includes the alarms of removed members, because Go etcd gives its own no author. */
  automatic(): AutomaticAlarm[] {
    const { alarms, membership } = this.member.state;
    return alarms
      .list(AlarmType.nospace)
      .filter(({ memberId }) => alarms.automaticIds.has(memberId) || membership.isRemoved(memberId))
      .map(({ memberId }) => ({ memberId, member: this.standingOf(memberId) }));
  }

  /** Proposes at most once a second. */
  disarm(memberIds: readonly MemberId[]): void {
    const { member } = this;
    const nowUs = member.host.clock.monotonicUs();
    this.endedAtUs = memberIds.length === 0 ? undefined : (this.endedAtUs ?? nowUs);
    if (this.endedAtUs === undefined || nowUs < this.disarmFromUs) return;
    if (this.isFreedByOperator(memberIds) && nowUs < this.endedAtUs + OPERATOR_WAIT_US) return;
    this.disarmFromUs = nowUs + DISARM_INTERVAL_US;
    for (const memberId of memberIds) {
      const request = { action: AlarmAction.deactivate, memberId, alarm: AlarmType.nospace };
      const standing = this.standingOf(memberId);
      const message =
        standing === 'local'
          ? "disarmed this member's NOSPACE alarm"
          : `disarmed the NOSPACE alarm of a ${standing === 'former' ? 'former member' : 'member that is down'}`;
      member.write({ kind: RequestKind.alarm, bytes: encodeAlarmRequest(request) }, (outcome) => {
        if (!isEtcdError(outcome)) member.log.info(message, { 'member-id': hex(memberId) });
      });
    }
  }

  /** Without these flags, a running member's file shrinks by an operator's defragmentation. */
  private isFreedByOperator(memberIds: readonly MemberId[]): boolean {
    const { options, localId } = this.member;
    const isAutomatic = options.autoReclaim || options.autoDefragRatio > 0;
    return !isAutomatic && this.alarmedBytes < Infinity && memberIds.includes(localId);
  }

  private standingOf(id: MemberId): AutomaticAlarm['member'] {
    const { member } = this;
    if (id === member.localId) return 'local';
    if (member.state.membership.member(id) === undefined) return 'former';
    return member.isConnectedTo(id) ? 'connected' : 'down';
  }
}
