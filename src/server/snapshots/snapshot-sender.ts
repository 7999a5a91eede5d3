// Snapshots for members that are too far behind for the log: raft says who needs one, the database
// is what is sent.
//
// Raft's message names the log's last cut; what leaves is newer: a pinned root of the database, with
// the position and the configuration of that very root. Raft is owed an end for each, or it would
// wait for ever; of a failed one it hears after a pause, as it asks again at once. While one is on
// its way, and for a while after, the log is not cut: the member must find there what follows.
// Source: etcd server/etcdserver/{server,snapshot_merge}.go (sendMergedSnap, createMergedSnapshot).

import { SNAPSHOT_LOG_KEPT_MS, SNAPSHOT_PAUSE_MS, SNAPSHOTS_SENT_MAX } from '../../base/limits.js';
import type { Logger } from '../../base/log.js';
import { hex, type MemberId, type Term } from '../../base/units.js';
import type { Clock, TimerHandle, Timers } from '../../host/host.js';
import type { PeerTransport } from '../../peer/ports.js';
import type { StorageMetrics } from '../../storage/metrics.js';
import type { Message, Snapshot } from '../../wire/gen/raftpb.js';
import { snapshotCut } from './snapshot-cut.js';
import type { State } from '../state/state.js';

export interface SnapshotSenderPorts {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly log: Logger;
  readonly metrics: StorageMetrics;
  readonly state: () => State;
  readonly term: () => Term;
  readonly transport: () => Pick<PeerTransport, 'sendSnapshot'>;
  /** Raft hears how it ended. */
  readonly report: (to: MemberId, hasArrived: boolean) => void;
}

export class SnapshotSender {
  private readonly ports: SnapshotSenderPorts;
  /** To whom one is on its way; raft asks for one at a time for each. */
  private readonly receivers = new Set<MemberId>();
  /** Of those that have ended a moment ago. */
  private readonly lingering = new Set<TimerHandle>();
  private isStopped = false;

  constructor(ports: SnapshotSenderPorts) {
    this.ports = ports;
  }

  /** Somebody has a snapshot, or will have it soon, and needs the log behind it. */
  get needsLog(): boolean {
    this.forgetLeavers();
    return this.receivers.size + this.lingering.size > 0;
  }

  /** `wanted`: raft's MsgSnap. */
  send(wanted: Message): void {
    const { clock, timers, metrics, state, report } = this.ports;
    this.forgetLeavers();
    if (this.receivers.size >= SNAPSHOTS_SENT_MAX) {
      // Raft asks again when it hears that this one failed.
      timers.after(0, () => report(wanted.to, false));
      return;
    }
    this.receivers.add(wanted.to);
    const { backend } = state();
    let snapshot: Snapshot | undefined;
    backend.pinRoot(
      (pin) => {
        if (this.isStopped || wanted.term < this.ports.term()) {
          pin.release();
          this.end(wanted.to, false);
          return;
        }
        this.logBegin(wanted, snapshot, pin.sizeBytes);
        const startUs = clock.monotonicUs();
        this.ports.transport().sendSnapshot({ ...wanted, snapshot }, pin, (hasArrived) => {
          metrics.snapshotRead.observeUs(clock.monotonicUs() - startUs);
          this.end(wanted.to, hasArrived);
        });
      },
      () => {
        const position = { index: backend.consistentIndex(), term: backend.consistentTerm() };
        snapshot = snapshotCut(state(), position);
      },
    );
  }

  stop(): void {
    this.isStopped = true;
    for (const timer of this.lingering) timer.cancel();
  }

  private end(to: MemberId, hasArrived: boolean): void {
    if (this.isStopped) return;
    this.receivers.delete(to);
    const timer = this.ports.timers.after(SNAPSHOT_LOG_KEPT_MS, () => {
      this.lingering.delete(timer);
    });
    this.lingering.add(timer);
    if (hasArrived) this.ports.report(to, true);
    else {
      this.ports.timers.after(SNAPSHOT_PAUSE_MS, () => {
        if (!this.isStopped) this.ports.report(to, false);
      });
    }
  }

  /** The transport says no more about members that have left the cluster. */
  private forgetLeavers(): void {
    const { membership } = this.ports.state();
    for (const id of this.receivers) {
      if (membership.member(id) === undefined) this.receivers.delete(id);
    }
  }

  private logBegin(wanted: Message, snapshot: Snapshot | undefined, sizeBytes: number): void {
    this.ports.log.info('sending merged snapshot', {
      from: hex(wanted.from),
      to: hex(wanted.to),
      'snapshot-index': snapshot?.metadata?.index,
      'snapshot-term': snapshot?.metadata?.term,
      bytes: sizeBytes,
    });
  }
}
