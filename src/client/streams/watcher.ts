// One watch that outlives its streams: what changes from a revision on, each change once, in order.
//
// - Each watcher has a stream of its own, so that one whose owner reads slowly holds up nobody.
// - `nextRevision` is the first revision that was not told completely. When a stream is lost the
//   next one, on any member, begins there; half a message (fragments) is dropped with its stream.
// - An idle watcher asks for progress from time to time: its `nextRevision` moves on, and a
//   compaction in the meantime does not end a watch that has missed nothing.
// - It ends by `cancel`, by the server's refusal, because what comes next was compacted, or because
//   the cluster was restored from a backup.
// Source: etcd client/v3/watch.go for what ends a watch and what opens the next stream.

import { Code } from '../../base/errors.js';
import { CLIENT_WATCH_PROGRESS_MS } from '../../base/limits.js';
import type { Revision } from '../../base/units.js';
import type { TimerHandle } from '../../host/host.js';
import type { CallOptions, ClientStream, GrpcStatus } from '../../rpc/grpc/grpc-channel.js';
import {
  encodeWatchRequest,
  newWatchCreateRequest,
  newWatchProgressRequest,
  newWatchRequest,
  type WatchCreateRequest,
  type WatchResponse,
} from '../../wire/gen/etcdserverpb.js';
import { CANCELED } from '../calls/statuses.js';
import { type CallPort, decodeFor, type Tried } from '../calls/call-port.js';
import { statusOfText } from '../calls/status-text.js';
import { backoffMs, isTransient } from '../calls/transient.js';
import { type KnownChange, type WatchHeader, WatchHistory } from './watch-history.js';
import type { ClientStatus } from '../calls/etcd-error.js';

const PATH = '/etcdserverpb.Watch/Watch';
/** New tokens that a watch tries before it has begun: two members may have lost theirs. */
const TOKENS_MAX = 2;
/** How long a watch waits for the progress of a removed endpoint. */
const LEAVING_MS = 1000;
const PROGRESS = encodeWatchRequest(
  newWatchRequest({ progressRequest: newWatchProgressRequest() }),
);

/** What is looked at here, however the response holds its events. */
export interface WatchAnswer {
  readonly header: WatchHeader | undefined;
  readonly watchId: bigint;
  readonly created: boolean;
  readonly canceled: boolean;
  readonly compactRevision: Revision;
  readonly cancelReason: string;
  fragment: boolean;
  readonly events: { readonly kv: KnownChange | undefined }[];
}

export interface WatcherEvents<Response> {
  decode(message: Uint8Array): Response;
  /** A change before the start revision that the owner relies on. */
  readonly knownChange?: KnownChange | undefined;
  /** The first stream is there; what happens from `revision` on will be told. */
  onBegin?(revision: Revision, response: Response): void;
  /** A later stream is there; of `response` only the header means something. */
  onAgain?(response: Response): void;
  /** `nextRevision` may have advanced without events. */
  onProgress?(): void;
  /** Events of whole revisions, or news of progress (no events). */
  onResponse(response: Response): void;
  /** The last event. `response`: the server's refusal, where it sent one. */
  onEnd(status: GrpcStatus, response: Response | undefined): void;
}

export class Watcher<Response extends WatchAnswer = WatchResponse> {
  private readonly port: CallPort;
  private readonly request: WatchCreateRequest;
  private readonly options: CallOptions;
  private readonly events: WatcherEvents<Response>;
  /** Everything before it was told; 0: from the start of the watch on. */
  nextRevision: Revision;
  /** A member has accepted the current stream, and its history is verified. */
  isEstablished = false;
  private stream: ClientStream | undefined = undefined;
  /** What belongs to the answer of an earlier stream is ignored. */
  private streamNumber = 0;
  private fragments: Response | undefined = undefined;
  /** Streams in a row that did not even begin. */
  private failures = 0;
  /** New tokens in a row that were refused. */
  private refusedTokens = 0;
  private hasBegun = false;
  private isOver = false;
  private isPaused = false;
  /** Answers about progress that the owner waits for. */
  private questions = 0;
  private readonly history: WatchHistory;
  /** The stream is paused until its history is verified. */
  private isVerifying = false;
  private readonly tried: Tried = new Set();
  private isQuiet = true;
  private isLeaving = false;
  private timer: TimerHandle | undefined = undefined;

  constructor(
    port: CallPort,
    request: Partial<WatchCreateRequest>,
    options: CallOptions,
    events: WatcherEvents<Response>,
  ) {
    this.port = port;
    this.request = newWatchCreateRequest({ ...request, fragment: true, watchId: 0n });
    this.options = options;
    this.events = events;
    this.nextRevision = this.request.startRevision;
    this.history = new WatchHistory(port, options, this.request.key);
    if (events.knownChange !== undefined) this.history.recordChange(events.knownChange);
    this.open();
    this.arrangeProgress();
  }

  /** Nothing is told any more. */
  cancel(): void {
    if (this.isOver) return;
    this.stop();
  }

  /** Answered by a response without events, once everything up to its revision was told. */
  askProgress(): void {
    this.questions++;
    this.stream?.send(PROGRESS);
  }

  /** A server that is behind with this watch does not answer. */
  askProgressAgain(): void {
    this.stream?.send(PROGRESS);
  }

  pause(): void {
    this.isPaused = true;
    this.stream?.pause();
    // A paused stream does not report its end, so this timer would outlive a closed client.
    if (this.stream !== undefined) this.timer?.cancel();
  }

  resume(): void {
    const wasPaused = this.isPaused;
    this.isPaused = false;
    if (wasPaused && this.stream !== undefined) this.arrangeProgress();
    if (!this.isVerifying) this.stream?.resume();
  }

  private open(): void {
    const number = ++this.streamNumber;
    const onRemoved = (): void => {
      if (number === this.streamNumber) this.leave();
    };
    const options = { ...this.options, tried: this.tried, failsFast: true, onRemoved };
    const stream = this.port.stream(PATH, options, {
      onMessage: (message) => {
        if (number === this.streamNumber && !this.isOver) this.receive(message);
      },
      onStatus: (status) => {
        if (number === this.streamNumber && !this.isOver) this.onLost(status);
      },
    });
    this.stream = stream;
    this.fragments = undefined;
    const createRequest = { ...this.request, startRevision: this.nextRevision };
    stream.send(encodeWatchRequest(newWatchRequest({ createRequest })));
    if (this.isPaused) stream.pause();
  }

  private stop(): void {
    this.isOver = true;
    this.history.cancel();
    this.timer?.cancel();
    this.stream?.cancel();
  }

  private end(status: GrpcStatus, response?: Response): void {
    this.stop();
    this.events.onEnd(status, response);
  }

  private onLost(status: GrpcStatus): void {
    const mayGoOn = isTransient(this.port, status);
    const isLeaderless =
      this.options.metadata !== undefined && status.message.endsWith('no leader');
    if ((mayGoOn && !isLeaderless) || this.renewsToken(status)) this.reopen();
    else this.end(status);
  }

  private renewsToken(status: GrpcStatus): boolean {
    return this.port.renewsToken(status, !this.hasBegun && this.refusedTokens++ >= TOKENS_MAX);
  }

  /** It asks for progress first, or a compaction since its last event would end it on the next endpoint. */
  private leave(): void {
    if (this.isLeaving) return;
    this.isLeaving = true;
    this.timer?.cancel();
    this.arrangeProgress();
  }

  private reopen(): void {
    this.isLeaving = false;
    this.isEstablished = false;
    this.streamNumber++;
    this.stream?.cancel();
    this.stream = undefined;
    this.history.cancel();
    this.isVerifying = false;
    const pauseMs = backoffMs(this.failures++);
    this.timer?.cancel();
    this.timer = this.port.host.timers.after(this.failures === 1 ? 0 : pauseMs, () => {
      this.open();
      this.arrangeProgress();
    });
  }

  // ------------------------------------------------------------------------------------ messages

  private receive(message: Uint8Array): void {
    decodeFor(this.events.decode, message, (status, response) => {
      if (response === undefined) this.end(status);
      else this.take(response);
    });
  }

  private take(response: Response): void {
    this.isQuiet = false;
    if (response.canceled) this.onCanceled(response);
    else if (response.created) this.verify(response);
    else this.join(response);
    if (this.isLeaving && !this.isOver && response.watchId === -1n) this.reopen();
  }

  private verify(created: Response): void {
    let hasPaused = false;
    this.isVerifying = true;
    this.history.verify(created.header ?? { revision: 0 }, this.hasBegun, (failure) => {
      this.isVerifying = false;
      if (failure !== undefined) {
        this.onLost(failure);
        return;
      }
      this.onCreated(created);
      if (hasPaused && !this.isPaused) this.stream?.resume();
    });
    hasPaused = this.isVerifying;
    if (hasPaused) this.stream?.pause();
  }

  private onCreated(response: Response): void {
    this.isEstablished = true;
    this.tried.clear();
    this.failures = 0;
    if (this.nextRevision === 0) this.nextRevision = (response.header?.revision ?? 0) + 1;
    this.history.recordRevision(Math.min(this.nextRevision - 1, response.header?.revision ?? 0));
    for (let i = 0; i < this.questions; i++) this.stream?.send(PROGRESS);
    if (this.hasBegun) {
      this.events.onAgain?.(response);
      return;
    }
    this.hasBegun = true;
    this.events.onBegin?.(this.nextRevision, response);
  }

  private onCanceled(response: Response): void {
    const status = cancelStatus(response);
    // The server has forgotten our token, or the user has changed: once more with a new one.
    if (this.renewsToken(status)) this.reopen();
    else this.end(status, response);
  }

  /** A message may come in parts; only the whole is told. */
  private join(response: Response): void {
    const { fragments } = this;
    if (fragments !== undefined) for (const one of response.events) fragments.events.push(one);
    const whole = fragments ?? response;
    if (response.fragment) {
      this.fragments = whole;
      return;
    }
    this.fragments = undefined;
    whole.fragment = false;
    this.tell(whole);
  }

  private tell(response: Response): void {
    const last = response.events.at(-1)?.kv;
    if (last !== undefined) {
      this.nextRevision = last.modRevision + 1;
      this.history.recordChange(last);
      this.events.onResponse(response);
      return;
    }
    const revision = response.header?.revision ?? 0;
    this.nextRevision = Math.max(this.nextRevision, revision + 1);
    // A proxy reports progress up to a start revision that does not exist yet.
    if (revision >= this.request.startRevision) this.history.recordRevision(revision);
    this.events.onProgress?.();
    const isAnswer = response.watchId === -1n;
    if (isAnswer && this.questions === 0) return;
    if (isAnswer) this.questions--;
    this.events.onResponse(response);
  }

  private arrangeProgress(): void {
    if (this.isPaused || this.isOver) return;
    if (this.isLeaving) {
      this.stream?.send(PROGRESS);
      this.timer = this.port.host.timers.after(LEAVING_MS, () => this.reopen());
      return;
    }
    this.timer = this.port.host.timers.after(CLIENT_WATCH_PROGRESS_MS, () => {
      if (this.isQuiet) this.stream?.send(PROGRESS);
      this.isQuiet = true;
      this.arrangeProgress();
    });
  }
}

function cancelStatus(response: WatchAnswer): ClientStatus {
  if (response.compactRevision > 0) {
    const message = 'etcdserver: mvcc: required revision has been compacted';
    return { code: Code.outOfRange, message, compactRevision: response.compactRevision };
  }
  return response.cancelReason === '' ? CANCELED : statusOfText(response.cancelReason);
}
