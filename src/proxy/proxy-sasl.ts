// etcdts.v1.Sasl for clients of the proxy. The member authenticates the user and issues the token,
// which the client then sends like any other. The proxy keeps no identity.
//
// A member holds the state between two steps, so the second step takes the channel of the first.
// PLAIN needs TLS from the client to the member, and the member sees only the second half of that.

import { registerUnary } from '../api/grpc/answers.js';
import { EMPTY_BYTES } from '../base/bytes.js';
import { Code } from '../base/errors.js';
import { RecentMap } from '../base/recent-map.js';
import { decodeFor } from '../client/calls/call-port.js';
import type { Connection } from '../client/transport/connection.js';
import type { GrpcChannel } from '../rpc/grpc/grpc-channel.js';
import type { GrpcMethods, ServerCall } from '../rpc/server-call.js';
import {
  decodeSaslStepRequest,
  encodeSaslMechanismsResponse,
  type SaslStepRequest,
} from '../wire/gen/etcdts.js';
import { saslMethods } from '../wire/gen/methods.js';
import { answerWith, type Upstream } from './upstream.js';

const { mechanisms: MECHANISMS, step: STEP } = saslMethods;
/** An entry takes about 100 bytes. The second step of a forgotten one may reach another member. */
const SESSIONS_KEPT = 100_000;

export class ProxySasl {
  private readonly connection: Connection;
  private readonly upstream: Upstream;
  /** The exchanges that wait for a response to a challenge, by session ID. */
  private readonly sessions = new RecentMap<GrpcChannel>(SESSIONS_KEPT);

  constructor(connection: Connection, upstream: Upstream) {
    this.connection = connection;
    this.upstream = upstream;
  }

  register(methods: GrpcMethods): void {
    registerUnary(methods, MECHANISMS.path, (call, bytes) => this.list(call, bytes));
    registerUnary(methods, STEP.path, (call, bytes) =>
      this.step(call, decodeSaslStepRequest(bytes)),
    );
  }

  private list(call: ServerCall, request: Uint8Array): void {
    const { upstream } = this;
    const pending = upstream.ask(upstream.optionsOf(call), MECHANISMS, request, (status, bytes) => {
      if (status.code !== Code.ok || call.peer.secure) return answerWith(call, status, bytes);
      decodeFor(MECHANISMS.decode, bytes, (failure, response) => {
        if (response === undefined) return answerWith(call, failure, EMPTY_BYTES);
        const mechanisms = response.mechanisms.filter((name) => name !== 'PLAIN');
        call.respond(encodeSaslMechanismsResponse({ ...response, mechanisms }));
      });
    });
    call.onCancel(() => pending.cancel());
  }

  /** An unknown session goes to any member, which rejects it unless it is its own. */
  private step(call: ServerCall, request: SaslStepRequest): void {
    const known = this.sessions.get(request.session);
    this.sessions.delete(request.session);
    if (known !== undefined) {
      this.send(call, known, request);
      return;
    }
    const pending = this.connection.channel((channel, refusal) => {
      if (channel === undefined) answerWith(call, refusal, EMPTY_BYTES);
      else this.send(call, channel, request);
    });
    call.onCancel(() => pending.cancel());
  }

  private send(call: ServerCall, channel: GrpcChannel, request: SaslStepRequest): void {
    if (request.mechanism === 'PLAIN' && !(call.peer.secure && channel.isSecure)) {
      const message =
        'grpcproxy: SASL PLAIN requires TLS from the client to the proxy, and from the proxy to the member';
      call.finish(Code.failedPrecondition, message);
      return;
    }
    const options = this.upstream.optionsOf(call);
    const pending = channel.unary(STEP.path, STEP.encode(request), options, (status, bytes) => {
      decodeFor(STEP.decode, bytes, (_status, response) => {
        if (response?.session) this.sessions.set(response.session, channel);
      });
      answerWith(call, status, bytes);
    });
    call.onCancel(() => pending.cancel());
  }
}
