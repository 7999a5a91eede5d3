// Whether another member is to be reached: since when, and what the log says when that changes.
// Source: etcd rafthttp/peer_status.go.

import { PEER_STREAM_SILENCE_MS } from '../base/limits.js';
import type { Logger } from '../base/log.js';
import { hex, type MemberId } from '../base/units.js';
import type { Clock } from '../host/host.js';
import type { PeerFigures } from './metrics.js';

/** What was tried in vain, and on which way. */
export interface Failure {
  readonly action: 'dial' | 'read' | 'write' | 'post';
  readonly way: string;
  readonly reason: string;
}

export class PeerStatus {
  private readonly id: MemberId;
  private readonly clock: Clock;
  private readonly log: Logger;
  private readonly figures: PeerFigures;
  private activeSince: number | undefined = undefined;
  private failedAtUs = 0;

  constructor(
    id: MemberId,
    ports: { readonly clock: Clock; readonly log: Logger },
    figures: PeerFigures,
  ) {
    this.id = id;
    this.clock = ports.clock;
    this.log = ports.log;
    this.figures = figures;
  }

  /** On the monotonic clock; undefined: not now. */
  get activeSinceUs(): number | undefined {
    return this.activeSince;
  }

  succeeded(): void {
    if (this.activeSince !== undefined) return;
    this.activeSince = this.clock.monotonicUs();
    this.figures.active.value = 1;
    this.log.info('peer became active', { 'peer-id': hex(this.id) });
  }

  /**
   * A stream has delivered data. A POST can fail while the streams stay open, and no reconnection would
   * then mark the peer active again. The delay keeps a peer with continuing failures inactive.
   */
  received(nowUs: number): void {
    if (nowUs - this.failedAtUs > PEER_STREAM_SILENCE_MS * 1000) this.succeeded();
  }

  failed({ action, way, reason }: Failure): void {
    this.failedAtUs = this.clock.monotonicUs();
    const peer = hex(this.id);
    const fields = { 'peer-id': peer, error: `failed to ${action} ${peer} on ${way} (${reason})` };
    if (this.activeSince === undefined) {
      this.log.debug('peer deactivated again', fields);
      return;
    }
    this.ended();
    this.log.warn('peer became inactive (message send to peer failed)', fields);
  }

  /** The way to it is gone; also when it has left the cluster and nobody tries any more. */
  ended(): void {
    if (this.activeSince === undefined) return;
    this.activeSince = undefined;
    this.figures.active.value = 0;
    this.figures.disconnected.value += 1;
  }
}
