// A client with the habits of clientv3: it uses all endpoints round-robin, never probes their health, and
// repeats a write only if it was not sent or after the one message that clientv3 knows.

import { Code } from '../../base/errors.js';
import type { Host } from '../../host/host.js';
import { GrpcChannel, type GrpcStatus } from '../../rpc/grpc/grpc-channel.js';
import * as pb from '../../wire/gen/etcdserverpb.js';
import { CLIENT_PORT } from '../profile.js';

const ATTEMPTS_MAX = 100;
const PAUSE_MS = 25;
const TIMEOUT_MS = 5000;

export interface WatchProgress {
  /** Each event's revision, in the order of arrival. */
  readonly revisions: number[];
  /** The status of each stream that has ended. */
  readonly ends: GrpcStatus[];
}

export class RoundRobinClient {
  private readonly host: Host;
  private readonly names: readonly string[];
  private readonly channels = new Map<string, GrpcChannel>();
  private calls = 0;

  constructor(host: Host, names: readonly string[]) {
    this.host = host;
    this.names = names;
  }

  put(key: string, value: Uint8Array, done: (status: GrpcStatus) => void, attempt = 1): void {
    const request = pb.encodePutRequest(pb.newPutRequest({ key, value }));
    this.next().unary('/etcdserverpb.KV/Put', request, { timeoutMs: TIMEOUT_MS }, (status) => {
      const isSafe = status.isUnseen || status.message === 'there is no connection available';
      if (!isSafe || attempt === ATTEMPTS_MAX) done(status);
      else
        this.host.timers.after(attempt % 2 ? 0 : PAUSE_MS, () =>
          this.put(key, value, done, attempt + 1),
        );
    });
  }

  /** Requires a leader, like kube-apiserver, which lists again after "no leader". */
  watch(key: string, progress: WatchProgress = { revisions: [], ends: [] }): WatchProgress {
    const { revisions, ends } = progress;
    const stream = this.next().stream(
      '/etcdserverpb.Watch/Watch',
      { metadata: [['hasleader', 'true']] },
      {
        onMessage: (message) => {
          for (const { kv } of pb.decodeWatchResponse(message).events)
            revisions.push(kv?.modRevision ?? 0);
        },
        onStatus: (status) => {
          ends.push(status);
          if (status.code === Code.unavailable && !status.message.includes('no leader'))
            this.host.timers.after(PAUSE_MS, () => this.watch(key, progress));
        },
      },
    );
    const createRequest = pb.newWatchCreateRequest({
      key,
      startRevision: (revisions.at(-1) ?? 0) + 1,
    });
    stream.send(pb.encodeWatchRequest(pb.newWatchRequest({ createRequest })));
    return progress;
  }

  private next(): GrpcChannel {
    const name = this.names[this.calls++ % this.names.length];
    const known = this.channels.get(name);
    if (known?.state() === 'ready' || known?.state() === 'connecting') return known;
    const { network, clock, timers, compression } = this.host;
    const channel = new GrpcChannel({
      ...{ network, clock, timers, compression },
      address: { kind: 'tcp', host: name, port: CLIENT_PORT },
      authority: name,
      connectTimeoutMs: TIMEOUT_MS,
      receiveBytesMax: 2 ** 30,
      userAgent: 'grpc-go/1',
    });
    channel.connect();
    this.channels.set(name, channel);
    return channel;
  }
}
