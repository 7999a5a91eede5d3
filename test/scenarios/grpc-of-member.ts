// The gRPC methods of a member on virtual time, with all that its listener puts before them.

import assert from 'node:assert/strict';
import { registerMethods } from '../../src/api/services.js';
import { Interceptor } from '../../src/api/grpc/interceptor.js';
import { nodeCompression } from '../../src/host/node/node-compression.js';
import { GrpcServer } from '../../src/rpc/grpc/grpc-server.js';
import { callLocally, type LocalCall } from '../../src/rpc/grpc/local-call.js';
import { GrpcMethods } from '../../src/rpc/server-call.js';
import type { GrpcStatus } from '../../src/wire/grpc.js';
import type { MemberOnVirtualTime } from '../harness/virtual/member-on-virtual-time.js';

const PEER = {
  address: { kind: 'unix', path: '' },
  certificate: undefined,
  secure: false,
} as const;

export interface Call extends LocalCall {
  readonly messages: Uint8Array[];
  /** Once it is over. */
  status(): GrpcStatus | undefined;
}

export class GrpcOfMember {
  /** Who calls, as TLS would tell. */
  commonName: string | undefined;
  private readonly member: MemberOnVirtualTime;
  private readonly grpc: GrpcServer;
  /** Calls without a certificate share one connection. */
  private readonly peer = { ...PEER };

  constructor(member: MemberOnVirtualTime) {
    const methods = new GrpcMethods();
    const server = member.running();
    const interceptor = new Interceptor(server);
    registerMethods(methods, server);
    this.member = member;
    this.grpc = new GrpcServer({
      ...{ clock: member.time, timers: member.time, compression: nodeCompression, methods },
      receiveBytesMax: 1e6,
      concurrentStreamsMax: 0,
      keepalive: { minTimeMs: 0, intervalMs: 0, timeoutMs: 0 },
      intercept: (call, kind, request) => interceptor.check(call, kind, request),
    });
  }

  /** `path` without its slash: `etcdserverpb.KV/Range`. */
  open(path: string, metadata: Readonly<Record<string, string>> = {}): Call {
    const messages: Uint8Array[] = [];
    let status: GrpcStatus | undefined;
    const { commonName } = this;
    const certificate =
      commonName === undefined ? undefined : { commonName, subjectAlternativeNames: [], chain: [] };
    const peer = certificate === undefined ? this.peer : { ...PEER, certificate };
    const options = { peer, authority: '', metadata: Object.entries(metadata) };
    const call = callLocally(this.grpc, `/${path}`, options, {
      onMessage: (message) => messages.push(message),
      onStatus: (told) => {
        status = told;
      },
    });
    return {
      messages,
      status: () => status,
      send: (message) => call.send(message),
      halfClose: () => call.halfClose(),
      cancel: () => call.cancel(),
      pause: () => call.pause(),
      resume: () => call.resume(),
    };
  }

  /** The status of a unary call: `0 ` or code and words. */
  ask(path: string, request: Uint8Array, metadata?: Readonly<Record<string, string>>): string {
    const { status } = this.answer(path, request, metadata);
    return `${status.code} ${status.message}`;
  }

  answer(
    path: string,
    request: Uint8Array,
    metadata?: Readonly<Record<string, string>>,
  ): { readonly status: GrpcStatus; readonly message: Uint8Array } {
    const call = this.open(path, metadata);
    call.send(request);
    call.halfClose();
    let status: GrpcStatus | undefined;
    this.member.runUntil(() => {
      status = call.status();
      return status !== undefined;
    });
    const message = call.messages[0] ?? new Uint8Array(0);
    return { status: status ?? assert.fail('no status'), message };
  }
}
