// A member or a cluster on virtual time, with authentication and the users alice and bob.

import assert from 'node:assert/strict';
import { RECORDS } from '../../../src/api/methods/records.js';
import { checkMessage } from '../../../src/client/calls/raw-requests.js';
import { decodeWatchResponse } from '../../../src/wire/gen/etcdserverpb.js';
import { ClusterOnVirtualTime } from '../../harness/virtual/cluster-on-virtual-time.js';
import { MemberOnVirtualTime } from '../../harness/virtual/member-on-virtual-time.js';
import { Caller, type Token } from '../auth-world.js';
import type { Call } from '../grpc-of-member.js';

export const OK = '0 ';
export const DENIED = '7 etcdserver: permission denied';
export const CANCELED = 'rpc error: code = PermissionDenied desc = etcdserver: permission denied';
export const SIMPLE = { kind: 'simple', ttlSeconds: 10 } as const;
export const JWT = {
  kind: 'jwt',
  algorithm: 'HS256',
  ttlMs: 10_000,
  privateKeyPath: '/secret',
  publicKeyPath: '',
} as const;

export class Users extends Caller {
  readonly member: MemberOnVirtualTime;

  constructor(member: MemberOnVirtualTime) {
    super(member);
    this.member = member;
  }

  /** alice and bob each have a role of the same name, with the keys from a to c. */
  setUp(): this {
    for (const name of ['alice', 'bob']) {
      this.addUser(name);
      this.addRole(name);
      this.permit(name, ['a', 'b']);
      this.permit(name, ['b', 'c']);
      this.giveRole(name, name);
    }
    this.enable();
    return this;
  }

  open(name: string, token: Token, ...requests: object[]): Call {
    const { path, request, clientStreaming } = RECORDS.find((record) => record.name === name);
    const call = this.grpc.open(path.slice(1), token);
    for (const fields of requests) call.send(request.encode(checkMessage(request, fields, name)));
    if (!clientStreaming) call.halfClose();
    return call;
  }

  statusOf(call: Call): string {
    this.member.runUntil(() => call.status() !== undefined);
    return `${call.status().code} ${call.status().message}`;
  }

  call(name: string, token: Token, fields: object = {}): string {
    return this.statusOf(this.open(name, token, fields));
  }

  asRoot(name: string, fields: object = {}): void {
    assert.equal(this.call(name, this.login('root'), fields), OK);
  }

  watch(token: Token, ...keys: string[]): Call {
    const call = this.open(
      'Watch.Watch',
      token,
      ...keys.map((key) => ({ createRequest: { key } })),
    );
    this.member.runUntil(() => call.messages.length === keys.length);
    call.messages.length = 0;
    return call;
  }

  wait(durationMs: number): void {
    let isDone = false;
    this.member.time.after(durationMs, () => {
      isDone = true;
    });
    this.member.runUntil(() => isDone);
  }
}

function writeSecret({ disk }: MemberOnVirtualTime): void {
  const secret = disk.open('/secret', { mode: 'create' });
  secret.writeNow(Buffer.from('secret'), 0);
  secret.close();
}

export function start(options: object = {}): Users {
  const member = new MemberOnVirtualTime(options);
  writeSecret(member);
  member.start();
  return new Users(member).setUp();
}

export function startCluster(options: object) {
  const names = ['a', 'b', 'c'];
  const cluster = new ClusterOnVirtualTime(names, options);
  for (const name of names) writeSecret(cluster.member(name));
  cluster.start();
  return {
    cluster,
    leader: new Users(cluster.leader()).setUp(),
    follower: new Users(cluster.follower()),
  };
}

/** The keys of events, and the reasons of cancellations. */
export function received({ messages }: Call): string[] {
  return messages
    .map((message) => decodeWatchResponse(message))
    .flatMap(({ canceled, cancelReason, events }) =>
      canceled ? [cancelReason] : events.map(({ kv }) => kv.key),
    );
}
