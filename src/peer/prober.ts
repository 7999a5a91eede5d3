// Asks another member every few seconds whether it lives and what time it has.
//
// Leases and lock holders suffer when clocks run apart, so a difference of more than a second is
// told, in whichever direction (3.7.3 misses clocks that are ahead). The peer may have read its clock
// at any time during the probe, so half of that probe's round trip is allowed in addition.
// Source: etcd rafthttp/probing_status.go.

import { fromUtf8 } from '../base/bytes.js';
import {
  PEER_CLOCK_DIFFERENCE_MS_MAX,
  PEER_PROBE_MS,
  PEER_PROBE_REPORT_MS,
  PEER_STREAM_SILENCE_MS,
} from '../base/limits.js';
import { hex } from '../base/units.js';
import type { TimerHandle } from '../host/host.js';
import { FEATURES_HEADER } from './link-report.js';
import type { LocalMember } from './local-member.js';
import { placeOf } from './peer-url.js';
import type { RemoteMember } from './stream-reader.js';

const ANSWER_BYTES_MAX = 1024;
/** In the response to an etcd-ts member's probe: how many snapshots are being received. */
export const SNAPSHOTS_HEADER = 'x-etcd-ts-snapshots';

export class Prober {
  private readonly local: LocalMember;
  private readonly remote: RemoteMember;
  private readonly onSnapshots: (isReceiving: boolean) => void;
  private timer: TimerHandle;
  private probe: { cancel(): void } | undefined = undefined;
  private roundTripMs = 0;
  /** As in Go etcd, this average starts at zero, so the first probe's handshake weighs an eighth. */
  private reportedMs = 0;
  /** What was said last, and when. */
  private told = '';
  private toldAtUs = 0;

  constructor(
    local: LocalMember,
    remote: RemoteMember,
    onSnapshots: (isReceiving: boolean) => void,
  ) {
    this.onSnapshots = onSnapshots;
    this.local = local;
    this.remote = remote;
    this.timer = this.askLater();
  }

  stop(): void {
    this.timer.cancel();
    this.probe?.cancel();
  }

  private askLater(): TimerHandle {
    return this.local.timers.after(PEER_PROBE_MS, () => {
      this.timer = this.askLater();
      this.ask();
    });
  }

  private ask(): void {
    const { client, clock } = this.local;
    const place = placeOf(this.remote.urls.current());
    if (place === undefined) {
      this.tell(
        'prober detected unhealthy status',
        `invalid peer URL ${this.remote.urls.current()}`,
      );
      return;
    }
    this.probe?.cancel();
    const request = {
      ...place,
      method: 'GET',
      target: '/raft/probing',
      headers: [FEATURES_HEADER],
    };
    const limits = { timeoutMs: PEER_STREAM_SILENCE_MS, bodyBytesMax: ANSWER_BYTES_MAX };
    const askedAtUs = clock.monotonicUs();
    this.probe = client.request(request, limits, (error, response) => {
      const theirsMs = response === undefined ? undefined : timeIn(fromUtf8(response.body));
      if (theirsMs === undefined) {
        this.tell(
          'prober detected unhealthy status',
          error?.message ?? 'no valid response to the probe',
        );
        return;
      }
      this.onSnapshots(response?.headers.get(SNAPSHOTS_HEADER) !== '0');
      const tookMs = (clock.monotonicUs() - askedAtUs) / 1000;
      this.roundTripMs += (tookMs - this.roundTripMs) / (this.roundTripMs === 0 ? 1 : 8);
      this.reportedMs += (tookMs - this.reportedMs) / 8;
      this.remote.figures.roundTrip.observe(this.reportedMs / 1000);
      this.compare(clock.wallUs() / 1000 - theirsMs - tookMs / 2, tookMs / 2);
    });
  }

  /** Positive: our clock is ahead. */
  private compare(differenceMs: number, errorMs: number): void {
    if (Math.abs(differenceMs) - errorMs <= PEER_CLOCK_DIFFERENCE_MS_MAX) this.told = '';
    else this.tell('prober found high clock drift', undefined, differenceMs);
  }

  /** Once, and again as long as it stays so. */
  private tell(what: string, error: string | undefined, differenceMs?: number): void {
    const nowUs = this.local.clock.monotonicUs();
    if (what === this.told && nowUs - this.toldAtUs < PEER_PROBE_REPORT_MS * 1000) return;
    this.told = what;
    this.toldAtUs = nowUs;
    this.local.log.warn(what, {
      'remote-peer-id': hex(this.remote.id),
      rtt: `${this.roundTripMs.toFixed(3)}ms`,
      ...(differenceMs === undefined ? {} : { 'clock-drift': `${Math.round(differenceMs)}ms` }),
      ...(error === undefined ? {} : { error }),
    });
  }
}

/** Milliseconds since 1970 of `{"OK":true,"Now":"2026-11-21T05:49:42.092930965Z"}`. */
function timeIn(json: string): number | undefined {
  const text = /"OK":true,"Now":"([^"]*)"/.exec(json)?.[1];
  const ms = text === undefined ? Number.NaN : Date.parse(text);
  return Number.isNaN(ms) ? undefined : ms;
}
