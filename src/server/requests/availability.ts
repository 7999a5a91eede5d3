// Whether this member serves clients, or turns them away to the others. The health checks and every
// entry point of the API read this one state.
//
// A member cannot tell whether a client has another endpoint. So one with stalled storage only fails its
// readiness checks, unless --turn-clients-away declares that all clients have one.

import {
  type EtcdError,
  FOREIGN_MEMBER,
  STALE_REPLICA,
  STALLED_MEMBER,
} from '../../base/errors.js';
import { electionTicks, type MemberOptions } from '../../config/member-options.js';
import type { FailoverActions } from '../metrics/failover-actions.js';

export interface AvailabilityPorts {
  readonly options: MemberOptions;
  readonly actions: FailoverActions;
  readonly replica: { readonly isServing: boolean } | undefined;
  readonly storage: { readonly isUnready: boolean; readonly isDelayed: boolean };
  /** Whether this member has no leader, and a peer of another history has one. */
  readonly isForeign: () => boolean;
}

interface AvailabilityObserver {
  onChanged(error: EtcdError | undefined): void;
  /** Called when clients start to be turned away, and unless the storage is the cause, twice per election timeout. */
  disconnect(error: EtcdError): void;
}

export class Availability {
  observer: AvailabilityObserver | undefined;
  private readonly ports: AvailabilityPorts;
  private reported: EtcdError | undefined;
  private ticksLeft = 0;
  private isForeign = false;

  constructor(ports: AvailabilityPorts) {
    this.ports = ports;
  }

  /** HOT: bench/load. Why clients are turned away; undefined if they are served. */
  get error(): EtcdError | undefined {
    const { replica, storage, options } = this.ports;
    if (replica?.isServing === false) return STALE_REPLICA;
    if (this.isForeign) return FOREIGN_MEMBER;
    return storage.isUnready && options.turnsClientsAway ? STALLED_MEMBER : undefined;
  }

  /** Why a load balancer should prefer other members. */
  get readinessError(): EtcdError | undefined {
    return this.ports.storage.isUnready ? STALLED_MEMBER : this.error;
  }

  /** The member may then be able to forward a write, but not to apply it. */
  get isStorageDelayed(): boolean {
    return this.ports.storage.isDelayed;
  }

  tick(): void {
    this.isForeign = this.ports.isForeign();
    const { error } = this;
    if (error !== this.reported) {
      this.reported = error;
      this.ticksLeft = 0;
      this.observer?.onChanged(error);
      if (error === STALLED_MEMBER) this.ports.actions.record('clients-turned-away', {});
    }
    if (error === undefined || --this.ticksLeft > 0) return;
    this.ticksLeft = error === STALLED_MEMBER ? Infinity : electionTicks(this.ports.options) / 2;
    this.observer?.disconnect(error);
  }
}
