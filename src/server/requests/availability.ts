// Whether this member serves clients, or turns them away to the others. The health checks and every
// entry point of the API read this one state.

import {
  type EtcdError,
  Errors,
  NO_CONNECTION,
  STALE_REPLICA,
  STALLED_MEMBER,
} from '../../base/errors.js';
import type { Proposals } from './propose.js';
import type { LinearizableReads } from './read.js';

export interface AvailabilityPorts {
  readonly electionTicks: number;
  readonly replica: { readonly isServing: boolean } | undefined;
  readonly storage: { readonly turnsClientsAway: boolean };
  readonly proposals: Pick<Proposals, 'rejectQueued'>;
  readonly reads: Pick<LinearizableReads, 'failAll'>;
}

interface AvailabilityObserver {
  onChanged(error: EtcdError | undefined): void;
  /** Called when clients start to be turned away, and then twice per election timeout. */
  disconnect(error: EtcdError): void;
}

export class Availability {
  observer: AvailabilityObserver | undefined;
  private readonly ports: AvailabilityPorts;
  private reported: EtcdError | undefined;
  private ticksLeft = 0;

  constructor(ports: AvailabilityPorts) {
    this.ports = ports;
  }

  /** HOT: bench/load. Why clients are turned away; undefined if they are served. */
  get error(): EtcdError | undefined {
    const { replica, storage } = this.ports;
    if (replica?.isServing === false) return STALE_REPLICA;
    return storage.turnsClientsAway ? STALLED_MEMBER : undefined;
  }

  tick(): void {
    const { error } = this;
    if (error !== this.reported) {
      this.reported = error;
      this.ticksLeft = 0;
      this.observer?.onChanged(error);
      // Not STALLED_MEMBER, because a read may belong to a request that has had an effect.
      if (error === STALLED_MEMBER) this.ports.reads.failAll(Errors.timeout);
    }
    if (error === STALLED_MEMBER) this.ports.proposals.rejectQueued(NO_CONNECTION);
    if (error === undefined || --this.ticksLeft > 0) return;
    this.ticksLeft = this.ports.electionTicks / 2;
    this.observer?.disconnect(error);
  }
}
