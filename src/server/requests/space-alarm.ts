// A member that is out of space tells the cluster, which then takes no further writes.
//
// One alarm does for all writes that find no room until it is applied (etcd proposes one for each,
// and goes on doing so while a client writes to a full member). Who was refused hears of it behind
// the alarm: then the cluster is closed already.

import type { Logger } from '../../base/log.js';
import { hex, type MemberId } from '../../base/units.js';
import { AlarmAction, AlarmType, encodeAlarmRequest } from '../../wire/gen/etcdserverpb.js';
import { RequestKind } from '../../wire/internal-raft-request.js';
import type { Alarms } from '../state/alarms.js';
import type { Answer } from '../state/applied.js';

export interface SpaceAlarmPorts {
  readonly log: Logger;
  readonly localId: MemberId;
  readonly quotaBytes: number | undefined;
  readonly alarms: () => Alarms;
  readonly isRemoved: (id: MemberId) => boolean;
  readonly write: (
    request: { readonly kind: number; readonly bytes: Uint8Array },
    answer: Answer,
  ) => void;
}

export class SpaceAlarm {
  private readonly ports: SpaceAlarmPorts;
  private waiting: (() => void)[] = [];
  private isDisarming = false;

  constructor(ports: SpaceAlarmPorts) {
    this.ports = ports;
  }

  /** `then` runs when the alarm is applied, or was refused; at once, if it is raised already. */
  raise(then: () => void): void {
    const { log, localId: memberId, quotaBytes, alarms, write } = this.ports;
    if (alarms().has(memberId, AlarmType.nospace)) {
      then();
      return;
    }
    this.waiting.push(then);
    if (this.waiting.length > 1) return;
    log.warn('message exceeded backend quota; raising alarm', { 'quota-size-bytes': quotaBytes });
    const alarm = { action: AlarmAction.activate, memberId, alarm: AlarmType.nospace };
    write({ kind: RequestKind.alarm, bytes: encodeAlarmRequest(alarm) }, () => {
      const { waiting } = this;
      this.waiting = [];
      for (const run of waiting) run();
    });
  }

  /** For the leader. A member that is also out of space raises its own alarm at the next write. */
  disarmRemoved(): void {
    const { log, alarms, isRemoved, write } = this.ports;
    if (this.isDisarming || !alarms().isRaised(AlarmType.nospace)) return;
    const raised = alarms().list(AlarmType.nospace);
    const stale = raised.find(({ memberId }) => isRemoved(memberId));
    if (stale === undefined) return;
    this.isDisarming = true;
    log.info('disarming the NOSPACE alarm of a removed member', {
      'member-id': hex(stale.memberId),
    });
    const bytes = encodeAlarmRequest({ ...stale, action: AlarmAction.deactivate });
    write({ kind: RequestKind.alarm, bytes }, () => {
      this.isDisarming = false;
    });
  }
}
