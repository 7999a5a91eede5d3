// A member that is out of space tells the cluster, which then takes no further writes.
//
// One alarm does for all writes that find no room until it is applied (etcd proposes one for each,
// and goes on doing so while a client writes to a full member). Who was refused hears of it behind
// the alarm: then the cluster is closed already.
//
// An alarm ends when its cause is gone. One that an operator has activated, to stop writes, has no
// cause that a member could see. It stays, but after a restart only if it names no member (ID 0).

import { isEtcdError } from '../../base/errors.js';
import type { Logger } from '../../base/log.js';
import { hex, type MemberId } from '../../base/units.js';
import type { MemberOptions } from '../../config/member-options.js';
import type { Clock } from '../../host/host.js';
import { AlarmAction, AlarmType, encodeAlarmRequest } from '../../wire/gen/etcdserverpb.js';
import { RequestKind } from '../../wire/internal-raft-request.js';
import type { Answer } from '../state/applied.js';
import type { State } from '../state/state.js';

/** An alarm ends only with this much to spare, so that the next writes do not raise it again. */
const MARGIN_SHARE = 0.1;
/** With --auto-reclaim, only new keys use it up. */
const RECLAIM_MARGIN_SHARE = 0.03;
const MARGIN_BYTES_MAX = 16_777_216;
const CHECK_US = 1_000_000;

export interface SpaceAlarmPorts {
  readonly log: Logger;
  readonly localId: MemberId;
  readonly quotaBytes: number | undefined;
  readonly options: Pick<MemberOptions, 'autoReclaim' | 'autoDefragRatio'>;
  readonly clock: Clock;
  readonly state: () => State;
  readonly fitsQuota: (costBytes: number) => boolean;
  readonly write: (
    request: { readonly kind: number; readonly bytes: Uint8Array },
    answer: Answer,
  ) => void;
}

export class SpaceAlarm {
  private readonly ports: SpaceAlarmPorts;
  private waiting: (() => void)[] = [];
  private checkAtUs = 0;
  /** The members whose alarms are older than this process. */
  private readonly inherited = new Set<MemberId>();
  /** The size of the file when a write last raised this member's alarm, or 0. */
  private fullBytes = 0;

  constructor(ports: SpaceAlarmPorts) {
    this.ports = ports;
  }

  /** `then` runs when the alarm is applied, or was refused; at once, if it is raised already. */
  raise(then: () => void): void {
    const { log, localId: memberId, quotaBytes, options, state, write } = this.ports;
    this.fullBytes = state().backend.sizeBytes();
    if (state().alarms.has(memberId, AlarmType.nospace)) {
      then();
      return;
    }
    this.waiting.push(then);
    if (this.waiting.length > 1) return;
    log.warn('message exceeded backend quota; raising alarm', {
      'quota-size-bytes': quotaBytes,
      hint: options.autoReclaim
        ? '--auto-reclaim cannot free enough space; etcdctl doctor shows why'
        : 'etcdctl doctor shows the remedy; --auto-reclaim keeps history from filling the quota',
    });
    const alarm = { action: AlarmAction.activate, memberId, alarm: AlarmType.nospace };
    write({ kind: RequestKind.alarm, bytes: encodeAlarmRequest(alarm) }, () => {
      const { waiting } = this;
      this.waiting = [];
      for (const run of waiting) run();
    });
  }

  /** The member has applied everything that was committed before its start. */
  onReady(): void {
    for (const { memberId } of this.ports.state().alarms.list(AlarmType.nospace))
      if (memberId !== 0n) this.inherited.add(memberId);
    // This precedes the first write of a client.
    this.checkAtUs = 0;
    this.tick(false);
  }

  /** A member that is also out of space raises its own alarm at the next write. */
  tick(isLeader: boolean): void {
    const { clock, localId, state } = this.ports;
    const { alarms, membership } = state();
    if (!alarms.isRaised(AlarmType.nospace)) {
      this.inherited.clear();
      if (this.waiting.length === 0) this.fullBytes = 0;
      return;
    }
    if (clock.monotonicUs() < this.checkAtUs) return;
    this.checkAtUs = clock.monotonicUs() + CHECK_US;
    for (const { memberId } of alarms.list(AlarmType.nospace)) {
      const isGone = this.inherited.has(memberId)
        ? membership.member(memberId) === undefined
        : isLeader && membership.isRemoved(memberId);
      if (isGone) this.disarm(memberId, 'disarmed the NOSPACE alarm of a former member');
      else if (memberId === localId && this.isCauseGone())
        this.disarm(memberId, "disarmed this member's NOSPACE alarm");
    }
  }

  private isCauseGone(): boolean {
    const { localId, options, quotaBytes = Infinity, fitsQuota, state } = this.ports;
    const hasShrunk = state().backend.sizeBytes() < this.fullBytes;
    const isAutomatic = options.autoReclaim || options.autoDefragRatio > 0;
    if (!hasShrunk && !isAutomatic && !this.inherited.has(localId)) return false;
    const share = options.autoReclaim ? RECLAIM_MARGIN_SHARE : MARGIN_SHARE;
    return fitsQuota(Math.min(share * quotaBytes, MARGIN_BYTES_MAX));
  }

  private disarm(memberId: MemberId, message: string): void {
    const { log, write } = this.ports;
    const request = { action: AlarmAction.deactivate, memberId, alarm: AlarmType.nospace };
    write({ kind: RequestKind.alarm, bytes: encodeAlarmRequest(request) }, (outcome) => {
      if (!isEtcdError(outcome)) log.info(message, { 'member-id': hex(memberId) });
    });
  }
}
