// Single messages to another member, each posted by itself: while there is no stream yet, and for
// all that is said to somebody who is no member.
//
// Four posts at a time, so that their order is anybody's guess; raft does not mind. What waits is
// bounded, and the rest dropped. Source: etcd rafthttp/pipeline.go.

import { PEER_POST_TIMEOUT_MS, PEER_POSTS_MAX, PEER_POSTS_WAITING_MAX } from '../base/limits.js';
import { latin1 } from '../base/bytes.js';
import type { NetworkError } from '../host/host.js';
import type { HttpResponse } from '../rpc/http/http-client.js';
import type { HttpHeader } from '../rpc/http/http-exchange.js';
import { encodeMessage, type Message } from '../wire/gen/raftpb.js';
import { identityHeaders, type LocalMember } from './local-member.js';
import { placeOf } from './peer-url.js';
import { logRejection } from './rejection-log.js';
import type { RemoteMember } from './stream-reader.js';
import { MessageQueue } from './message-queue.js';

const ANSWER_BYTES_MAX = 65_536;
const CONTENT_TYPE: HttpHeader = ['Content-Type', 'application/protobuf'];
/** 512 kbit/s. */
const SLOW_BYTES_PER_MS = 64;

/** What a timeout must allow for these bytes where their progress cannot be observed. */
export function slowTransferMs(sizeBytes: number): number {
  return Math.floor(sizeBytes / SLOW_BYTES_PER_MS);
}

export class Pipeline {
  private readonly local: LocalMember;
  private readonly remote: RemoteMember;
  /** One of its messages did not arrive. */
  private readonly lost: () => void;
  private readonly waiting: MessageQueue;
  private readonly underWay = new Set<{ cancel(): void }>();

  constructor(local: LocalMember, remote: RemoteMember, lost: () => void) {
    this.local = local;
    this.remote = remote;
    this.lost = lost;
    this.waiting = new MessageQueue({
      messagesMax: PEER_POSTS_WAITING_MAX,
      bytesMax: local.queueBytesMax,
    });
  }

  /** False: dropped. */
  send(message: Message): boolean {
    if (this.underWay.size >= PEER_POSTS_MAX) return this.waiting.push(message);
    this.post(message);
    return true;
  }

  stop(): void {
    this.waiting.takeAll();
    for (const post of this.underWay) post.cancel();
    this.underWay.clear();
    this.remote.status.ended();
  }

  private post(message: Message): void {
    const url = this.remote.urls.current();
    const place = placeOf(url);
    if (place === undefined) {
      this.answered(url, `invalid peer URL ${url}`);
      return;
    }
    const headers = [...identityHeaders(this.local), CONTENT_TYPE];
    const body = encodeMessage(message);
    const request = { ...place, method: 'POST', target: '/raft', headers, body };
    const timeoutMs = PEER_POST_TIMEOUT_MS + slowTransferMs(body.length);
    const limits = { timeoutMs, bodyBytesMax: ANSWER_BYTES_MAX };
    const post = this.local.client.request(request, limits, (error, response) => {
      this.underWay.delete(post);
      const reason = failureOf(url, error, response);
      if (reason === undefined) this.remote.figures.sentBytes.value += body.length;
      else if (response !== undefined) this.rejected(url, response);
      this.answered(url, reason);
      const next = this.waiting.shift();
      if (next !== undefined) this.post(next);
    });
    this.underWay.add(post);
  }

  private rejected(url: string, { status, headers, body }: HttpResponse): void {
    const details = { status, body: latin1(body), clusterId: headers.get('x-etcd-cluster-id') };
    logRejection(this.local, { request: 'post', peer: this.remote.id, url, ...details });
  }

  private answered(url: string, reason: string | undefined): void {
    const { status, urls, figures } = this.remote;
    if (reason === undefined) {
      status.succeeded();
      return;
    }
    figures.sentFailures.value += 1;
    urls.failed(url);
    status.failed({ action: 'post', way: 'pipeline', reason });
    this.lost();
  }
}

function failureOf(
  url: string,
  error: NetworkError | undefined,
  response: HttpResponse | undefined,
): string | undefined {
  if (response === undefined) return error?.message ?? 'no response';
  if (response.status === 204) return undefined;
  if (response.status === 412) return latin1(response.body).trim();
  return `unexpected http status ${response.status} while posting to "${url}"`;
}
