// The user of one v2 request, and the v3 calls in that user's name.
//
// They are local gRPC calls, so permissions, tenants, limits and the audit log apply to them.

import { NOBODY } from '../../auth/identity.js';
import type { Tenant } from '../../auth/tenants.js';
import { decodeBase64 } from '../../base/base64.js';
import { EMPTY_BYTES, fromLatin1, fromUtf8, latin1 } from '../../base/bytes.js';
import { Code, Errors, isEtcdError } from '../../base/errors.js';
import type { AnswerGate } from '../../rpc/answer-gate.js';
import type { GrpcServer } from '../../rpc/grpc/grpc-server.js';
import {
  callLocally,
  type LocalCall,
  type LocalCallEvents,
  type LocalCallOptions,
} from '../../rpc/grpc/local-call.js';
import type { HttpExchange } from '../../rpc/http/http-exchange.js';
import { authMethods } from '../../wire/gen/methods.js';
import type { GrpcStatus } from '../../wire/grpc.js';
import type { Codecs } from '../../wire/method.js';
import { identify } from '../grpc/callers.js';
import { callerOf, metadataOf } from '../grpc/user-request.js';
import type { StatusView } from '../server-views.js';

const V2_LOGINS_MAX = 1000;

export type Outcome<Response> = (status: GrpcStatus, response: Response | undefined) => void;
type Verdict = (refusal?: GrpcStatus) => void;

export interface CallerPorts {
  readonly server: StatusView;
  readonly grpc: GrpcServer;
  /** Tokens by the digest of a Basic header, which spares each request a login. */
  readonly tokens: Map<string, string>;
  /** The requests that await a login, by the same digest. */
  readonly logins: Map<string, Outcome<{ token: string }>[]>;
}

export class V2Caller {
  token: string | undefined;
  private readonly ports: CallerPorts;
  private readonly exchange: HttpExchange;
  private readonly gate: AnswerGate;
  private readonly basic: { digest: string; name: string; password: string } | undefined;
  private username = '';
  private hasLoggedIn = false;
  private isAdmitted = false;

  constructor(ports: CallerPorts, exchange: HttpExchange, gate: AnswerGate) {
    this.ports = ports;
    this.exchange = exchange;
    this.gate = gate;
    const header = exchange.header('authorization');
    const encoded = /^Basic (.*)$/i.exec(header ?? '')?.[1];
    if (encoded === undefined) {
      this.token = header;
      return;
    }
    const [name, ...rest] = fromUtf8(decodeBase64(encoded, 'standard') ?? EMPTY_BYTES).split(':');
    const hash = ports.server.host.crypto.sha256();
    hash.update(fromLatin1(encoded));
    this.basic = { digest: latin1(hash.digest()), name, password: rest.join(':') };
    this.token = ports.tokens.get(this.basic.digest);
  }

  get tenant(): Tenant | undefined {
    const { tenants } = this.ports.server.state;
    const tenant = tenants.areEnforced ? tenants.ofUser(this.username) : undefined;
    return isEtcdError(tenant) ? undefined : tenant;
  }

  /** May call back before it returns. */
  identify(done: Verdict): void {
    const { server } = this.ports;
    identify(server, callerOf(this.exchange, this.token), (identity) => {
      if (isEtcdError(identity)) this.recover(identity, done);
      else if (identity === NOBODY && server.state.auth.isEnabled)
        this.recover(Errors.userEmpty, done);
      else {
        this.username = identity.username;
        done();
      }
    });
  }

  /** Logs in, once, if a call was refused for a missing or expired token. It had no effect then. */
  recover(status: GrpcStatus, done: Verdict): void {
    const { basic } = this;
    const { tokens, logins } = this.ports;
    const lacksToken = [Errors.userEmpty, Errors.invalidAuthToken, Errors.authOldRevision].some(
      ({ message }) => status.message.endsWith(message),
    );
    if (!lacksToken || this.hasLoggedIn || basic === undefined) {
      done(status);
      return;
    }
    const { digest, ...account } = basic;
    this.hasLoggedIn = true;
    this.token = undefined;
    const waiting = logins.get(digest) ?? [];
    waiting.push((refusal, response) => {
      this.token = response?.token;
      if (response === undefined) done(refusal);
      else this.identify(done);
    });
    if (waiting.length > 1) return;
    tokens.delete(digest);
    logins.set(digest, waiting);
    this.send(authMethods.authenticate, account, (outcome, response) => {
      logins.delete(digest);
      if (response !== undefined) tokens.set(digest, response.token);
      if (tokens.size > V2_LOGINS_MAX) tokens.delete(tokens.keys().next().value ?? '');
      for (const resume of waiting) resume(outcome, response);
    });
  }

  /** Continues when the client leaves, so that a write can clean up. */
  unary<Request, Response>(
    method: Codecs<Request, Response>,
    fields: Partial<Request>,
    done: Outcome<Response>,
    isAbandoned?: () => boolean,
  ): void {
    const onOutcome: Outcome<Response> = (status, response) => {
      this.isAdmitted ||= response !== undefined;
      if (response !== undefined) return done(status, response);
      this.recover(status, (refusal) =>
        refusal ? done(refusal, undefined) : this.unary(method, fields, done, isAbandoned),
      );
    };
    this.send(method, fields, onOutcome, isAbandoned);
  }

  /** Its messages are charged to the gate, and the receiver releases them. */
  stream(path: string, events: LocalCallEvents): LocalCall {
    return callLocally(this.ports.grpc, path, this.options(this.gate), events);
  }

  private options(gate: AnswerGate | undefined, isAbandoned?: () => boolean): LocalCallOptions {
    return {
      peer: this.exchange.peer,
      authority: this.exchange.host,
      metadata: metadataOf({ header: () => this.token }),
      dropsTail: true,
      isContinuation: this.isAdmitted,
      callerGate: this.gate,
      gate,
      isAbandoned,
    };
  }

  private send<Request, Response>(
    method: Codecs<Request, Response>,
    fields: Partial<Request>,
    done: Outcome<Response>,
    isAbandoned?: () => boolean,
  ): void {
    let response: Response | undefined;
    const options = this.options(undefined, isAbandoned);
    const call = callLocally(this.ports.grpc, method.path, options, {
      onMessage: (bytes) => {
        response = method.decode(bytes);
      },
      onStatus: (status) => done(status, status.code === Code.ok ? response : undefined),
    });
    call.send(method.encode(method.create(fields)));
    call.halfClose();
  }
}
