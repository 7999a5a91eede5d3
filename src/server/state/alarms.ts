// Raised alarms: which member has told the cluster that it is out of space or corrupt.
//
// The table lives in the bucket `alarm`, one key per alarm (the encoded AlarmMember, no value),
// with a copy in memory. Alarms change only through raft entries, so every member holds the same
// table, and one member's alarm closes the whole cluster for the requests that it concerns. Ids and
// types are stored as they come, unknown ones too, as etcd does. Source: etcd
// server/etcdserver/api/v3alarm/alarms.go.

import { EMPTY_BYTES, fromLatin1, latin1 } from '../../base/bytes.js';
import type { MemberId } from '../../base/units.js';
import type { Backend } from '../../storage/backend/backend.js';
import {
  type AlarmMember,
  AlarmType,
  decodeAlarmMember,
  encodeAlarmMember,
} from '../../wire/gen/etcdserverpb.js';

/** The author of the NOSPACE alarms that a member raises itself. An operator's alarm has none. */
export const QUOTA_AUTHOR = { username: 'etcd-ts:quota', authRevision: 0 } as const;

export type AlarmStore = Pick<Backend, 'put' | 'delete' | 'scan'>;

export class Alarms {
  /** The members whose NOSPACE alarms may end by themselves. It is neither stored nor replicated. */
  readonly automaticIds: Set<MemberId> = new Set();
  private readonly store: AlarmStore;
  /** Encoded AlarmMember (latin1) → the alarm, in the order of the bucket. */
  private readonly raised = new Map<string, AlarmMember>();

  constructor(store: AlarmStore) {
    this.store = store;
    store.scan('alarm', '', undefined, (key) => {
      this.raised.set(key, decodeAlarmMember(fromLatin1(key)));
      return true;
    });
  }

  /** Alarms of one type; `AlarmType.none` means all. */
  list(type: number): AlarmMember[] {
    const all = [...this.raised.values()];
    return type === AlarmType.none ? all : all.filter((alarm) => alarm.alarm === type);
  }

  /** Whether any member has raised this alarm. */
  isRaised(type: number): boolean {
    if (this.raised.size === 0) return false;
    for (const alarm of this.raised.values()) if (alarm.alarm === type) return true;
    return false;
  }

  has(memberId: MemberId, type: number): boolean {
    return this.raised.has(keyOf(memberId, type));
  }

  /** Raises an alarm; one that is raised already is given again, without a write. */
  activate(memberId: MemberId, type: number): AlarmMember {
    const key = keyOf(memberId, type);
    const before = this.raised.get(key);
    if (before !== undefined) return before;
    const alarm: AlarmMember = { memberId, alarm: type };
    this.raised.set(key, alarm);
    this.store.put('alarm', key, EMPTY_BYTES);
    return alarm;
  }

  markAutomatic(memberId: MemberId): void {
    if (this.has(memberId, AlarmType.nospace)) this.automaticIds.add(memberId);
  }

  /** undefined: it was not raised. */
  deactivate(memberId: MemberId, type: number): AlarmMember | undefined {
    const key = keyOf(memberId, type);
    const before = this.raised.get(key);
    if (before === undefined) return undefined;
    this.raised.delete(key);
    if (type === AlarmType.nospace) this.automaticIds.delete(memberId);
    this.store.delete('alarm', key);
    return before;
  }
}

function keyOf(memberId: MemberId, type: number): string {
  return latin1(encodeAlarmMember({ memberId, alarm: type }));
}
