// Serializes the use of lock keys within one client.
//
// A key is named after its lock and lease, so the cluster cannot tell two contenders of one session
// apart. They queue here, and the next one starts only when the previous key is known to be deleted.
//
// A write that got no response can still create the key much later, for example when a frozen member
// resumes. That key would block the lock for as long as its session lives, so it is swept.

import { Code } from '../../base/errors.js';
import { CLIENT_REOPEN_PAUSE_MS_MAX } from '../../base/limits.js';
import type { GrpcStatus } from '../../rpc/grpc/grpc-channel.js';
import { decodeWatchResponse, FilterType } from '../../wire/gen/etcdserverpb.js';
import { isAccessLoss } from '../calls/access-loss.js';
import type { CallPort } from '../calls/call-port.js';
import type { Caller } from '../calls/calls.js';
import { removeKey } from '../streams/line.js';
import { readRange } from '../streams/read-range.js';
import { onAbort } from '../calls/signals.js';
import { Watcher } from '../streams/watcher.js';

export class KeyQueue {
  private readonly port: CallPort;
  /** For each key its contenders in order; the first one has started. */
  private readonly contenders = new Map<string, Set<() => void>>();
  private readonly swept = new Set<string>();

  constructor(caller: Caller) {
    this.port = caller.connection;
  }

  isContended(key: string): boolean {
    return this.contenders.has(key);
  }

  /** Calls `start` once all earlier contenders have left, which may be at once. */
  enter(key: string, start: () => void): void {
    const all = this.contenders.get(key) ?? new Set();
    this.contenders.set(key, all.add(start));
    if (all.size === 1) start();
  }

  /** Does nothing if the contender has left already. */
  leave(key: string, start: () => void): void {
    const all = this.contenders.get(key);
    if (all === undefined) return;
    const [first] = all;
    all.delete(start);
    const [next] = all;
    if (next === undefined) this.contenders.delete(key);
    else if (next !== first) next();
  }

  /** Until `signal` aborts, deletes the key whenever it exists without a contender. */
  sweepUntil(key: string, signal: AbortSignal): void {
    if (signal.aborted || this.swept.has(key)) return;
    this.swept.add(key);
    let isQueued = false;
    const enqueue = (): void => {
      if (isQueued) return;
      isQueued = true;
      const start = (): void => {
        isQueued = false;
        if (signal.aborted) this.leave(key, start);
        else this.sweep(key, () => this.leave(key, start));
      };
      this.enter(key, start);
    };
    const stop = (): void => {
      watcher.cancel();
      unsubscribe();
      this.swept.delete(key);
    };
    const unsubscribe = onAbort(signal, stop);
    const request = { key, filters: [FilterType.nodelete] };
    const watcher = new Watcher(
      this.port,
      request,
      {},
      {
        decode: decodeWatchResponse,
        onBegin: enqueue,
        onResponse: enqueue,
        onEnd: ({ code }) => {
          stop();
          if (code === Code.outOfRange || code === Code.dataLoss) this.sweepUntil(key, signal);
        },
      },
    );
  }

  /** The key's deletion was denied. Its session outlasts that, and would block the lock with it. */
  sweepWhenAllowed(key: string, signal: AbortSignal): void {
    const start = (): void =>
      this.sweep(key, (status) => {
        if (isAccessLoss(status)) this.sweepWhenAllowed(key, signal);
        this.leave(key, start);
      });
    this.port.host.timers.after(CLIENT_REOPEN_PAUSE_MS_MAX, () => {
      if (!signal.aborted) this.enter(key, start);
    });
  }

  private sweep(key: string, done: (status: GrpcStatus) => void): void {
    readRange(this.port, { key, keysOnly: true }, {}, (status, response) => {
      const revision = response?.kvs[0]?.createRevision;
      if (revision === undefined) done(status);
      else removeKey(this.port, { key, revision }, done);
    });
  }
}
