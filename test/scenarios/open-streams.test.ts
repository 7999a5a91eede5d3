// Streams that stay open for long, on virtual time.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { IdTokens } from '../../src/auth/id-tokens.js';
import {
  decodeWatchResponse,
  encodeWatchRequest,
  newWatchCreateRequest,
  newWatchRequest,
} from '../../src/wire/gen/etcdserverpb.js';
import { Caller } from './auth-world.js';
import { startedMember } from '../harness/virtual/member-on-virtual-time.js';

const OIDC = {
  ...{ issuer: 'https://id.invalid', audience: 'etcd', algorithms: ['RS256'] },
  ...{ usernameClaim: 'sub', usernamePrefix: '', allowsRoot: true },
};

test('an idle stream has its OIDC token verified again, and loses it with its key', () => {
  const member = startedMember();
  const caller = new Caller(member);
  caller.enable();
  const { state, log } = member.running();
  let isPublished = true;
  state.auth.tokens.idTokens = new IdTokens(OIDC, member.time, log, (_token, done) => {
    const valid = { kind: 'valid', claims: { sub: 'root', exp: 2 ** 32 } } as const;
    member.time.after(1, () => done(isPublished ? valid : { kind: 'invalid', reason: 'no key' }));
  });
  const payload = Buffer.from(JSON.stringify({ iss: OIDC.issuer })).toString('base64url');
  const stream = caller.grpc.open('etcdserverpb.Watch/Watch', { token: `h.${payload}.s` });
  const createWatch = (): string => {
    const createRequest = newWatchCreateRequest({ key: 'k' });
    stream.send(encodeWatchRequest(newWatchRequest({ createRequest })));
    member.runUntil(() => stream.messages.length > 0);
    return decodeWatchResponse(stream.messages.pop() ?? assert.fail()).cancelReason;
  };
  assert.equal(createWatch(), '');
  member.time.advance(200_000);
  assert.equal(createWatch(), '');
  isPublished = false;
  member.time.advance(70_000);
  assert.match(createWatch(), /invalid auth token/);
});
