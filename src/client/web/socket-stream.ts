// A bidirectional call over a WebSocket of the gateway.

import { Code } from '../../base/errors.js';
import { webHost } from '../../host/web-host.js';
import type { ClientStream, ClientStreamEvents } from '../../rpc/grpc/grpc-channel.js';
import { clientError, EtcdError } from '../calls/etcd-error.js';
import { CANCELED } from '../calls/statuses.js';
import { onAbort } from '../calls/signals.js';
import { asEtcdError, type Gateway, parseStreamed } from './gateway.js';
import { fromJson, type Route, toJson } from './json-messages.js';

/** A WebSocket has no flow control, so a paused stream is dropped when it has buffered this much. */
const CLIENT_SOCKET_BUFFER_BYTES_MAX = 8_388_608;

export class SocketStream implements ClientStream {
  private readonly events: ClientStreamEvents;
  private readonly ended: AbortController;
  private readonly unsent: Uint8Array[] = [];
  private readonly unread: Uint8Array[] = [];
  /** Received since the buffer was last empty. */
  private unreadBytes = 0;
  private isPaused = false;
  private isClosed = false;
  private write: ((message: Uint8Array) => void) | undefined;

  constructor(gateway: Gateway, route: Route | undefined, events: ClientStreamEvents) {
    this.events = events;
    this.ended = gateway.controller();
    this.run(gateway, route).catch((error) => {
      this.ended.abort();
      events.onStatus(asEtcdError(error));
    });
  }

  send(message: Uint8Array): boolean {
    if (this.ended.signal.aborted) return true;
    if (this.write === undefined) this.unsent.push(message);
    else this.write(message);
    return true;
  }

  /** A WebSocket cannot be half closed, and neither watches nor renewals need it. */
  halfClose(): void {}

  pause(): void {
    this.isPaused = true;
  }

  resume(): void {
    this.isPaused = false;
    webHost.timers.endOfTurn(() => this.deliver());
  }

  cancel(): void {
    this.ended.abort(new EtcdError(CANCELED));
  }

  /** Rejects with the status of the call. */
  private async run(gateway: Gateway, route: Route | undefined): Promise<never> {
    const { ended } = this;
    if (route === undefined || typeof WebSocket === 'undefined') {
      throw clientError(Code.unimplemented, 'unimplemented', 'this call needs a global WebSocket');
    }
    const [path, requestType, responseType] = route;
    const url = await gateway.ready(ended.signal);
    ended.signal.throwIfAborted();
    gateway.monitor(ended, url);
    const protocols = gateway.token ? ['Bearer', gateway.token] : [];
    const socket = new WebSocket(`${url.replace('http', 'ws')}/v3/${path}`, protocols);
    socket.onopen = () => {
      this.write = (message) =>
        socket.send(JSON.stringify(toJson(requestType, requestType.decode(message))));
      for (const message of this.unsent.splice(0)) this.write(message);
    };
    socket.onmessage = ({ data }) => {
      try {
        if (this.unreadBytes > CLIENT_SOCKET_BUFFER_BYTES_MAX) {
          // The owner reopens the stream after it has read the buffer.
          socket.onmessage = null;
          socket.close();
          return;
        }
        const message = responseType.encode(fromJson(responseType, parseStreamed(data)));
        this.unread.push(message);
        this.unreadBytes += data.length;
      } catch (error) {
        ended.abort(error);
      }
      this.deliver();
    };
    socket.onclose = () => {
      this.isClosed = true;
      this.deliver();
    };
    socket.onerror = socket.onclose as () => void;
    await new Promise<void>((resolve) => onAbort(ended.signal, resolve));
    socket.close();
    gateway.report(url, asEtcdError(ended.signal.reason));
    throw ended.signal.reason;
  }

  private deliver(): void {
    while (!this.isPaused && !this.ended.signal.aborted) {
      const message = this.unread.shift();
      if (message === undefined) break;
      this.events.onMessage(message);
    }
    if (this.unread.length > 0) return;
    this.unreadBytes = 0;
    if (this.isClosed) this.ended.abort('the WebSocket was closed');
  }
}
