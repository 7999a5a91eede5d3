// What holds for every call before its method: a learner serves next to nothing, and a client may
// ask for a leader (metadata `hasleader`). A read replica serves everything unless it is stale.
//
// When the member stops, streams that would go on for ever are ended at once, and no new one
// begins: clients open them again at another member, from where they are. What ends by itself may
// finish.
//
// A stream that asked for one ends when there has been none for three election timeouts: its client
// then looks for a member that is better connected. Opening streams anew is dear, so a short
// election ends none. Source: etcd server/etcdserver/api/v3rpc/{interceptor,util}.go.

import { fromLatin1, fromUtf8 } from '../../base/bytes.js';
import { type EtcdError, Errors, STALLED_MEMBER } from '../../base/errors.js';
import type { Scalar } from '../../base/metrics.js';
import type { TimerHandle } from '../../host/host.js';
import type { CallKind, RunningCall } from '../../rpc/server-call.js';
import { electionTicks } from '../../config/member-options.js';
import { isUtf8 as isUtf8Bytes, ProtobufError } from '../../wire/protobuf.js';
import { recordOf } from '../methods/records.js';
import { EndlessStreams } from './endless-streams.js';
import { rejectCall, staysOpen } from './turn-away.js';
import type { MemberView } from '../server-views.js';

/** What a client that does not tell its version is counted as. */
const UNKNOWN_VERSION = 'unknown';

/** Looks without a leader, one election timeout apart, at which streams end. */
const LEADERLESS_LOOKS_MAX = 3;

interface Counted {
  readonly version: string;
  readonly calls: Scalar;
}

export class Interceptor {
  private readonly server: MemberView;
  private readonly endless = new EndlessStreams();
  /** Those that asked for a leader, and some that are over. */
  private readonly streams = new Set<RunningCall>();
  private leaderlessLooks = 0;
  /** Clients of one version are the rule: the figure of the last one is at hand. */
  private readonly counted: Partial<Record<CallKind, Counted>> = {};
  private timer: TimerHandle | undefined;
  private isStopped = false;

  constructor(server: MemberView) {
    this.server = server;
  }

  /** The refusal of a call; `request` of unary ones. */
  check(call: RunningCall, kind: CallKind, request: Uint8Array | undefined): EtcdError | undefined {
    const { server } = this;
    if (kind === 'stream' && this.isStopped) return Errors.stopped;
    const cause = server.availability.error;
    if (cause !== undefined && cause !== STALLED_MEMBER) {
      const error = rejectCall(call, kind, cause);
      if (error !== undefined) return error;
    } else if (
      server.replica === undefined &&
      server.state.membership.isLocalLearner() &&
      !isForLearners(call.path, request)
    ) {
      return Errors.notSupportedForLearner;
    }
    const version = call.metadata('client-api-version');
    if (version !== undefined && !isUtf8(version)) return Errors.invalidClientAPIVersion;
    const wantsLeader = call.metadata('hasleader') === 'true';
    this.count(version ?? UNKNOWN_VERSION, kind);
    if (wantsLeader && server.isLeaderless()) return Errors.noLeader;
    if (kind === 'stream') {
      if (wantsLeader) this.watchOver(call);
      this.endless.add(call);
    }
    return undefined;
  }

  /** HOT: bench/load. */
  private count(version: string, kind: CallKind): void {
    let counted = this.counted[kind];
    if (counted?.version !== version) {
      const text = fromUtf8(fromLatin1(version));
      counted = { version, calls: this.server.metrics.server.clientRequests.of(text, kind) };
      this.counted[kind] = counted;
    }
    counted.calls.value += 1;
  }

  endStreams(error: EtcdError): void {
    this.endless.abort(error, (call) => !staysOpen(call, error));
  }

  stop(): void {
    this.isStopped = true;
    this.timer?.cancel();
    this.streams.clear();
    this.endless.abort();
  }

  private watchOver(call: RunningCall): void {
    this.streams.add(call);
    if (this.streams.size === 1) this.lookLater();
  }

  private lookLater(): void {
    const { host, options } = this.server;
    const electionMs = electionTicks(options) * options.heartbeatIntervalMs;
    this.timer?.cancel();
    this.timer = host.timers.after(electionMs, () => this.look());
  }

  private look(): void {
    this.leaderlessLooks = this.server.lead === 0n ? this.leaderlessLooks + 1 : 0;
    for (const stream of [...this.streams]) {
      if (!stream.isOver() && this.leaderlessLooks < LEADERLESS_LOOKS_MAX) continue;
      this.streams.delete(stream);
      stream.abort(Errors.noLeader);
    }
    if (this.streams.size > 0) this.lookLater();
    else this.leaderlessLooks = 0;
  }
}

/** Whether a member without a vote, which may be far behind, serves this call. */
function isForLearners(path: string, request: Uint8Array | undefined): boolean {
  const record = recordOf(path);
  if (record?.learner === 'serves') return true;
  if (record?.learner === undefined || request === undefined) return false;
  try {
    return record.learner.serves(record.request.decode(request));
  } catch (error) {
    if (!(error instanceof ProtobufError)) throw error;
    // The method says what is wrong with it.
    return true;
  }
}

/** A latin1 string whose bytes are UTF-8; almost always plain ASCII. */
function isUtf8(text: string): boolean {
  for (let i = 0; i < text.length; i++) {
    if (text.charCodeAt(i) >= 0x80) return isUtf8Bytes(fromLatin1(text), 0, text.length);
  }
  return true;
}
