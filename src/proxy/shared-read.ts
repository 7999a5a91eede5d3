// One read of the cluster for all clients that ask the same while it is under way. It ends with the
// last client that waits for it.

import { Code } from '../base/errors.js';
import type { UnaryDone } from '../client/calls/call-port.js';
import type { ClientCall, GrpcStatus } from '../rpc/grpc/grpc-channel.js';
import type { ServerCall } from '../rpc/server-call.js';
import { answerWith } from './upstream.js';

export interface SharedReadPorts {
  readonly ask: (done: UnaryDone) => ClientCall;
  /** Nobody joins any more; undefined: there is no answer. */
  readonly ended: (answer: Uint8Array | undefined) => void;
}

export class SharedRead {
  private readonly ports: SharedReadPorts;
  private readonly waiting = new Set<ServerCall>();
  private readonly call: ClientCall;
  private isOver = false;

  constructor(ports: SharedReadPorts) {
    this.ports = ports;
    this.call = ports.ask((status, answer) => this.finish(status, answer));
  }

  add(call: ServerCall): void {
    this.waiting.add(call);
    call.onCancel(() => {
      this.waiting.delete(call);
      if (this.waiting.size > 0 || this.isOver) return;
      this.isOver = true;
      this.ports.ended(undefined);
      this.call.cancel();
    });
  }

  private finish(status: GrpcStatus, answer: Uint8Array): void {
    if (this.isOver) return;
    this.isOver = true;
    this.ports.ended(status.code === Code.ok ? answer : undefined);
    for (const call of this.waiting) answerWith(call, status, answer);
  }
}
