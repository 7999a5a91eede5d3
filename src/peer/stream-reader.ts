// One stream from another member to us: we ask for it, the other side answers for as long as both
// live, and what it sends is handed on as it comes.
//
// A stream that is lost, refused or silent is asked for again, at most every 100 ms, for ever. etcd
// means to give up a silent one after 5 s, too, but its deadline has no effect in 3.7.3.
//
// A silent stream is replaced, but stays open. Its writer may only be paused, and would then write
// proposals into a closed connection before it notices. Raft does not repeat those.
// Source: etcd rafthttp/stream.go (streamReader).

import { latin1 } from '../base/bytes.js';
import { PEER_HEARTBEAT_MS, PEER_REDIAL_MS } from '../base/limits.js';
import { hex, type MemberId } from '../base/units.js';
import { compareVersions, MIN_PEER_VERSION, parseVersion } from '../base/version.js';
import type { NetworkError, TimerHandle } from '../host/host.js';
import { type RunningClock, runningClock } from '../host/running-clock.js';
import type { HttpClientStream, HttpStreamEvents } from '../rpc/http/http-client.js';
import type { Http1Headers } from '../wire/http1.js';
import { FEATURES_HEADER } from './link-report.js';
import { identityHeaders, type LocalMember, PROCESS_HEADER } from './local-member.js';
import type { PeerFigures } from './metrics.js';
import type { PeerProcess } from './peer-process.js';
import type { PeerStatus } from './peer-status.js';
import { placeOf, type UrlPicker } from './peer-url.js';
import { HISTORY_HEADER, OTHER_HISTORY, RECOVERED } from './ports.js';
import { logRejection } from './rejection-log.js';
import type { FrameReader, StreamKind } from './stream-kinds.js';

export interface RemoteMember {
  readonly id: MemberId;
  readonly urls: UrlPicker;
  readonly status: PeerStatus;
  readonly figures: PeerFigures;
}

export interface StreamPeer extends RemoteMember {
  readonly identity: PeerProcess;
  /** A stream in either direction has opened or closed, or a dial has failed. */
  onStreamChange(): void;
  /** Its message stream has delivered nothing for the read timeout. */
  onSilence(): void;
}

type StreamState = 'open' | 'closed' | 'refused';

/** A proxy accepts the connection and closes it when nothing listens behind it. */
const REFUSALS: readonly string[] = ['ECONNREFUSED', 'ECONNRESET', 'EPIPE'];
/** More than heartbeats and reports, and less than a full TCP segment. */
const BULK_BYTES_MIN = 512;
/** A paused peer leaves one for each read timeout, because its kernel accepts every dial. */
const REPLACED_STREAMS_MAX = 32;
/** Long enough for a busy member to read all of its sockets. */
const GRACE_MS = 50;
const GONE = 410;
const REFUSAL_BYTES_MAX = 256;

export class StreamReader {
  state: StreamState = 'closed';
  private readonly local: LocalMember;
  private readonly remote: StreamPeer;
  private readonly kind: StreamKind;
  private dialled: Dialled | undefined = undefined;
  /** Silent streams that are still read, oldest first. */
  private readonly replaced: Dialled[] = [];
  private cleanup: TimerHandle | undefined = undefined;
  private timer: TimerHandle | undefined = undefined;
  private dialledAtUs = 0;
  private isStopped = false;

  constructor(local: LocalMember, remote: StreamPeer, kind: StreamKind) {
    this.local = local;
    this.remote = remote;
    this.kind = kind;
    this.dial();
  }

  get heardAtUs(): number {
    return this.dialled?.heardAtUs ?? 0;
  }

  get bulkAtUs(): number | undefined {
    return this.dialled?.bulkAtUs;
  }

  get isPlaintext(): boolean {
    return this.dialled?.url.startsWith('http:') ?? false;
  }

  get socket(): HttpClientStream['socket'] {
    return this.dialled?.stream?.socket;
  }

  stop(): void {
    this.isStopped = true;
    this.timer?.cancel();
    this.dialled?.cancel();
    this.cleanup?.cancel();
    this.closeReplaced();
  }

  private dial(): void {
    this.dialledAtUs = this.local.clock.monotonicUs();
    this.dialled = new Dialled(this.local, this.remote, this.kind, (state) => {
      this.state = state;
      this.cleanup?.cancel();
      if (state === 'open') this.closeReplacedLater();
      else this.dialLater();
      if (!this.isStopped) this.remote.onStreamChange();
    });
  }

  /** The writer has moved to the new stream, but its last messages may still be in flight. */
  private closeReplacedLater(): void {
    if (this.replaced.length === 0) return;
    const { readMs } = this.local.silence;
    this.cleanup = runningClock(this.local).after(readMs, () => this.closeReplaced());
  }

  private closeReplaced(): void {
    for (const stream of this.replaced.splice(0)) stream.cancel();
  }

  private dialLater(): void {
    if (this.dialled?.isReplaced) this.replaced.push(this.dialled);
    // The oldest is the one that the writer uses first when it resumes.
    if (this.replaced.length > REPLACED_STREAMS_MAX) this.replaced.splice(1, 1)[0].cancel();
    this.dialled = undefined;
    if (this.isStopped) return;
    const passedMs = (this.local.clock.monotonicUs() - this.dialledAtUs) / 1000;
    const delayMs = Math.max(0, PEER_REDIAL_MS - passedMs);
    this.timer = this.local.timers.after(delayMs, () => this.dial());
  }
}

/** One attempt, and the stream that came of it. */
class Dialled implements HttpStreamEvents {
  private readonly local: LocalMember;
  private readonly remote: StreamPeer;
  private readonly kind: StreamKind;
  private readonly onState: (state: StreamState) => void;
  readonly url: string;
  private readonly running: RunningClock;
  private readonly frames: FrameReader;
  stream: HttpClientStream | undefined = undefined;
  private timer: TimerHandle | undefined = undefined;
  heardAtUs = 0;
  /** The same moment on the running clock. */
  private silentSinceUs = 0;
  bulkAtUs: number | undefined = undefined;
  /** It still delivers messages, but no longer counts as the stream from this peer. */
  isReplaced = false;
  /** 0 until the answer has begun. */
  private status = 0;
  private refusal = '';
  private clusterId: string | undefined = undefined;
  private isOver = false;

  constructor(
    local: LocalMember,
    remote: StreamPeer,
    kind: StreamKind,
    onState: (state: StreamState) => void,
  ) {
    this.local = local;
    this.remote = remote;
    this.kind = kind;
    this.onState = onState;
    this.url = remote.urls.current();
    this.frames = kind.reader({ from: remote.id, to: local.host.localId });
    this.running = runningClock(local);
    this.noteActivity();
    this.open();
  }

  cancel(): void {
    this.isOver = true;
    this.timer?.cancel();
    this.stream?.cancel();
  }

  private open(): void {
    const { local, remote, kind } = this;
    const place = placeOf(this.url);
    if (place === undefined) {
      this.timer = local.timers.after(PEER_REDIAL_MS, () =>
        this.end(`invalid peer URL ${this.url}`),
      );
      return;
    }
    const target = `/raft/stream/${kind.name}/${hex(local.host.localId)}`;
    const headers = [...identityHeaders(local), ['X-Raft-To', hex(remote.id)] as const];
    headers.push(FEATURES_HEADER);
    const request = { ...place, method: 'GET', target, headers, isLongLived: true };
    this.stream = local.client.stream(request, this);
    this.listen(local.silence.readMs);
  }

  // -------------------------------------------------------------------------- from the client

  onHead(status: number, headers: Http1Headers): void {
    this.noteActivity();
    this.status = status;
    this.clusterId = headers.get('x-etcd-cluster-id');
    if (!this.isReplaced) this.reportProcess(headers.get(PROCESS_HEADER.toLowerCase()));
    const { host } = this.local;
    const greeting = headers.get(HISTORY_HEADER.toLowerCase());
    const isMet =
      status === 200 || (greeting !== undefined && this.clusterId === hex(host.clusterId));
    const source = status === 200 ? 'stream' : 'rejection';
    const isRefused = isMet && host.onGreeting?.(this.remote.id, greeting, source) === false;
    if (status !== 200 || this.isOver) return;
    const version = parseVersion(headers.get('x-server-version') ?? '2.0.0');
    if (version === undefined || compareVersions(version, MIN_PEER_VERSION) < 0) {
      this.give('the peer version does not support this stream; upgrade it to etcd 3.5 or later');
      return;
    }
    if (isRefused) {
      this.give(OTHER_HISTORY);
      return;
    }
    if (this.isReplaced) return;
    this.remote.status.succeeded();
    this.local.log.info('established TCP streaming connection with remote peer', this.fields());
    this.onState('open');
  }

  onData(bytes: Uint8Array): void {
    if (this.status !== 200) {
      this.refusal = (this.refusal + latin1(bytes)).slice(0, REFUSAL_BYTES_MAX);
      return;
    }
    this.noteActivity();
    if (bytes.length >= BULK_BYTES_MIN) this.bulkAtUs = this.heardAtUs;
    this.remote.status.received(this.heardAtUs);
    this.remote.figures.receivedBytes.value += bytes.length;
    for (const message of this.frames.receive(bytes)) {
      const complaint = this.local.host.receive(message);
      if (complaint !== undefined) this.give(complaint);
      if (this.isOver) return;
    }
    if (this.frames.complaint === undefined) return;
    this.remote.figures.receivedFailures.value += 1;
    this.give(this.frames.complaint);
  }

  onDone(error: NetworkError | undefined): void {
    const { remote, url, status, clusterId, refusal: body } = this;
    if (status !== 0 && status !== 200 && !this.isOver && body.trim() !== OTHER_HISTORY) {
      logRejection(this.local, {
        request: 'stream',
        peer: remote.id,
        url,
        status,
        body,
        clusterId,
      });
    }
    if (this.status === GONE && !this.isOver)
      this.local.host.onRemoved(remote.id, body.trim() === RECOVERED ? url : undefined);
    const state = status === 0 && REFUSALS.includes(error?.code ?? '') ? 'refused' : 'closed';
    this.end(this.status === 200 || error !== undefined ? error?.message : this.refused(), state);
  }

  // -------------------------------------------------------------------------------- its end

  /** We want no more of it. */
  private give(reason: string): void {
    this.stream?.cancel();
    this.end(reason);
  }

  private end(reason: string | undefined, state: StreamState = 'closed'): void {
    if (this.isOver) return;
    this.isOver = true;
    this.timer?.cancel();
    if (!this.isReplaced) this.reportLoss(reason, state);
  }

  private reportProcess(name: string | undefined): void {
    if (this.kind.name === 'message') this.remote.identity.onDialed(name);
  }

  private reportLoss(reason: string | undefined, state: StreamState): void {
    const { remote, kind, local } = this;
    if (this.status === 0) this.reportProcess(undefined);
    if (this.status === 200) {
      const error = reason ?? 'EOF';
      const fields = { ...this.fields(), error };
      local.log.warn('lost TCP streaming connection with remote peer', fields);
    }
    // The end of a stream alone says nothing about the other member: the next attempt will.
    if (reason !== undefined) {
      const action = this.status === 200 ? 'read' : 'dial';
      remote.status.failed({ action, way: kind.title, reason });
      if (action === 'dial') remote.urls.failed(this.url);
    }
    this.onState(state);
  }

  /** Why the other side does not want us. */
  private refused(): string {
    const { remote, local, status } = this;
    if (status === GONE) return 'the member has been permanently removed from the cluster';
    if (status === 404) {
      return `peer ${hex(remote.id)} failed to find local node ${hex(local.host.localId)}`;
    }
    return status === 412 ? this.refusal.trim() : `unhandled http status ${status}`;
  }

  /** Looks for signs of life; one timer, however many bytes come. */
  private listen(delayMs: number, isGrace = false): void {
    const { clock, silence } = this.local;
    this.timer = this.running.after(delayMs, () => {
      const leftMs = silence.readMs - (this.running.monotonicUs() - this.silentSinceUs) / 1000;
      if (leftMs > 0) this.listen(leftMs);
      else if (!isGrace) this.listen(GRACE_MS, true);
      else this.onSilence((clock.monotonicUs() - this.heardAtUs) / 1000);
    });
  }

  private noteActivity(): void {
    this.heardAtUs = this.local.clock.monotonicUs();
    this.silentSinceUs = this.running.at(this.heardAtUs);
  }

  /** What has silenced the message stream has probably silenced the other connections too. */
  private onSilence(silentMs: number): void {
    const { local, remote, url } = this;
    const place = placeOf(url);
    this.isReplaced = true;
    this.reportLoss(`no data received for ${silentMs} ms`, 'closed');
    if (place !== undefined) local.client.cutIdleStreams(place);
    remote.urls.failed(url);
    if (this.status !== 200 || this.kind.name !== 'message' || place === undefined) return;
    local.client.cutSilent(place, silentMs - PEER_HEARTBEAT_MS);
    remote.onSilence();
  }

  private fields(): Readonly<Record<string, string>> {
    return {
      'stream-reader-type': this.kind.title,
      'local-member-id': hex(this.local.host.localId),
      'remote-peer-id': hex(this.remote.id),
    };
  }
}
