// POST /console/changes: a digest of the changes of a key range between two revisions.
//
// A watch has no last revision and no size limit, and a browser cannot slow down a WebSocket. So
// the member runs the watch in the caller's name, which authorizes it, and sends only the digest.

import { decodeBase64 } from '../../base/base64.js';
import { fromUtf8, latin1 } from '../../base/bytes.js';
import { Code, etcdError } from '../../base/errors.js';
import type { TimerHandle } from '../../host/host.js';
import { callLocally, type LocalCall } from '../../rpc/grpc/local-call.js';
import type { ChangesMessage, ChangesQuery } from '../../wire/console-messages.js';
import {
  decodeWatchResponse,
  encodeWatchRequest,
  newWatchCreateRequest,
  newWatchRequest,
} from '../../wire/gen/etcdserverpb.js';
import { watchMethods } from '../../wire/gen/methods.js';
import { metadataOf, type UserRequest } from '../grpc/user-request.js';
import { type ConsolePorts, sendJson, sendStatus } from './caller.js';
import { ChangeDigest } from './change-digest.js';

/** The watch behind a digest checks its progress this often, and has this deadline. */
const CONSOLE_DIGEST_POLL_MS = 10;
const CONSOLE_DIGEST_TIMEOUT_MS = 30_000;

/** The watch ID of a response to a progress request. */
const NO_WATCHER = -1n;
const INVALID_QUERY = etcdError(
  Code.invalidArgument,
  'the body must be {"key":BASE64,"rangeEnd":BASE64,"from":REVISION,"before":REVISION}',
);

export function sendChanges(ports: ConsolePorts, request: UserRequest): void {
  request.exchange.readBody(ports.grpc.options.receiveBytesMax, (body) => {
    if (body === 'aborted') return;
    const query = body === 'too-large' ? undefined : parseQuery(body);
    if (query === undefined) sendStatus(request, INVALID_QUERY);
    else new DigestWatch(ports, request, query);
  });
}

/** The keys of the result are decoded. */
function parseQuery(body: Uint8Array): ChangesQuery | undefined {
  try {
    const { key = '', rangeEnd = '', from, before } = JSON.parse(fromUtf8(body));
    if (![from, before].every((one) => Number.isSafeInteger(one) && one > 0)) return undefined;
    const [start, end] = [key, rangeEnd].map((text) =>
      typeof text === 'string' ? decodeBase64(text, 'standard') : undefined,
    );
    return start && end && { key: latin1(start), rangeEnd: latin1(end), from, before };
  } catch {
    return undefined;
  }
}

class DigestWatch {
  private readonly ports: ConsolePorts;
  private readonly request: UserRequest;
  private readonly query: ChangesQuery;
  private readonly digest = new ChangeDigest();
  private readonly call: LocalCall;
  private timer: TimerHandle | undefined;

  constructor(ports: ConsolePorts, request: UserRequest, query: ChangesQuery) {
    this.ports = ports;
    this.request = request;
    this.query = query;
    const { exchange } = request;
    const options = {
      peer: exchange.peer,
      authority: exchange.host,
      metadata: metadataOf(exchange),
      timeoutMs: CONSOLE_DIGEST_TIMEOUT_MS,
    };
    this.call = callLocally(ports.grpc, watchMethods.watch.path, options, {
      onMessage: (message) => this.receive(message),
      onStatus: (status) => {
        this.stop();
        sendStatus(request, status);
      },
    });
    request.onClose(() => this.stop());
    const { key, rangeEnd, from: startRevision } = query;
    const fields = { key, rangeEnd, startRevision, prevKv: true, fragment: true };
    const createRequest = newWatchCreateRequest(fields);
    this.call.send(encodeWatchRequest(newWatchRequest({ createRequest })));
    this.requestProgress();
  }

  /** The Watch service responds to it only once the watcher has reached the current revision. */
  private requestProgress(): void {
    this.timer = this.ports.server.host.timers.after(CONSOLE_DIGEST_POLL_MS, () =>
      this.requestProgress(),
    );
    this.call.send(encodeWatchRequest(newWatchRequest({ progressRequest: {} })));
  }

  private receive(message: Uint8Array): void {
    const { canceled, compactRevision, cancelReason, watchId, events, fragment } =
      decodeWatchResponse(message);
    const inside = events.filter(({ kv }) => (kv?.modRevision ?? 0) < this.query.before);
    for (const event of inside) this.digest.add(event);
    if (canceled) this.finish(compactRevision > 0 ? { compactRevision } : { cancelReason });
    else if (watchId === NO_WATCHER || inside.length < events.length) {
      const from = Math.max(this.query.from, this.digest.droppedRevision + 1);
      this.finish({ from, revisions: this.digest.revisions() });
    } else if (fragment) {
      // A large revision must not delay heartbeats.
      this.call.pause();
      this.ports.server.host.timers.after(0, () => this.call.resume());
    }
  }

  private finish(message: ChangesMessage): void {
    this.stop();
    sendJson(this.request, message);
  }

  private stop(): void {
    this.timer?.cancel();
    this.call.cancel();
  }
}
