// Who leads an election, and with which value: told now and at each change.
//
// The leader is the oldest key of the line. It is followed until it goes; then, and after a
// compaction, it is looked up again. While nobody leads, the first key that appears is the next
// leader. Nothing is told twice. Source: etcd client/v3/concurrency/election.go.

import { Code } from '../../base/errors.js';
import { CLIENT_REOPEN_PAUSE_MS_MAX } from '../../base/limits.js';
import type { CallOptions, ClientCall, GrpcStatus } from '../../rpc/grpc/grpc-channel.js';
import {
  decodeWatchResponse,
  FilterType,
  newResponseHeader,
  type ResponseHeader,
  type WatchCreateRequest,
  type WatchResponse,
} from '../../wire/gen/etcdserverpb.js';
import { EventType, type KeyValue } from '../../wire/gen/mvccpb.js';
import { isAccessLoss } from '../calls/access-loss.js';
import { type CallPort } from '../calls/call-port.js';
import { prefixEnd } from '../calls/keys.js';
import { headRequest } from './line.js';
import { readRange } from './read-range.js';
import { Watcher } from './watcher.js';

export interface LeaderEvents {
  /** `header.revision`: when it was so. */
  onLeader(header: ResponseHeader, leader: KeyValue): void;
  /** A lookup found no leader. */
  onVacant?(): void;
  /** If given, the observer outlasts a loss of access that follows its first lookup. */
  onAccessLoss?(status: GrpcStatus): void;
  /** The last event: it cannot go on. */
  onEnd(status: GrpcStatus): void;
}

export class LeaderWatch {
  private readonly port: CallPort;
  private readonly prefix: string;
  private readonly options: CallOptions;
  private readonly events: LeaderEvents;
  private call: ClientCall | undefined = undefined;
  private watcher: Watcher | undefined = undefined;
  /** A new leader's key may be older than the last value of the one before. */
  private told: KeyValue | undefined = undefined;
  private hadAccess = false;
  private isPaused = false;
  private isOver = false;

  constructor(port: CallPort, prefix: string, options: CallOptions, events: LeaderEvents) {
    this.port = port;
    this.prefix = prefix;
    this.options = options;
    this.events = events;
    this.lookUp();
  }

  cancel(): void {
    this.isOver = true;
    this.call?.cancel();
    this.watcher?.cancel();
  }

  pause(): void {
    this.isPaused = true;
    this.watcher?.pause();
  }

  resume(): void {
    this.isPaused = false;
    this.watcher?.resume();
  }

  private lookUp(): void {
    const request = headRequest(this.prefix);
    const { port, options } = this;
    this.call = readRange(port, request, options, (status, answer) => {
      if (this.isOver) return;
      if (answer === undefined) {
        this.end(status);
        return;
      }
      this.hadAccess = true;
      const { header = newResponseHeader(), kvs } = answer;
      const [leader] = kvs;
      if (leader === undefined) this.awaitOne(header.revision + 1);
      else this.follow(header, leader);
    });
  }

  /** Nobody leads: whoever comes first will. */
  private awaitOne(startRevision: number): void {
    this.events.onVacant?.();
    const rangeEnd = prefixEnd(this.prefix);
    const request = { key: this.prefix, rangeEnd, startRevision, filters: [FilterType.nodelete] };
    this.watch(request, ({ header = newResponseHeader(), events }) => {
      const leader = events[0]?.kv;
      if (leader === undefined) return;
      this.watcher?.cancel();
      this.follow({ ...header, revision: leader.modRevision }, leader);
    });
  }

  private follow(header: ResponseHeader, leader: KeyValue): void {
    this.tell(header, leader);
    if (this.isOver) return;
    const request = { key: leader.key, startRevision: header.revision + 1 };
    this.watch(request, (response) => {
      for (const { type, kv } of response.events) {
        if (type === EventType.delete || kv === undefined) {
          this.watcher?.cancel();
          this.lookUp();
          return;
        }
        this.tell(response.header ?? newResponseHeader(), kv);
      }
    });
  }

  private tell(header: ResponseHeader, leader: KeyValue): void {
    const { told } = this;
    const isOld = told?.key === leader.key && leader.modRevision <= told.modRevision;
    if (this.isOver || isOld) return;
    this.told = leader;
    this.events.onLeader(header, leader);
  }

  private watch(
    request: Partial<WatchCreateRequest>,
    onResponse: (response: WatchResponse) => void,
  ): void {
    this.watcher = new Watcher(this.port, request, this.options, {
      decode: decodeWatchResponse,
      knownChange: this.told && { key: this.told.key, modRevision: this.told.modRevision },
      onResponse,
      onEnd: (status) => {
        if (status.code === Code.outOfRange) this.lookUp();
        else this.end(status);
      },
    });
    if (this.isPaused) this.watcher.pause();
  }

  private end(status: GrpcStatus): void {
    if (this.isOver) return;
    if (this.hadAccess && this.events.onAccessLoss !== undefined && isAccessLoss(status)) {
      this.events.onAccessLoss(status);
      this.call = this.port.host.timers.after(CLIENT_REOPEN_PAUSE_MS_MAX, () => this.lookUp());
      return;
    }
    this.isOver = true;
    this.events.onEnd(status);
  }
}
