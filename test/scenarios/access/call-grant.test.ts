// The decisions of a call's grant and of a narrower RoleGrantPermission, against a scripted state.
// It has the states that are hard to reach on a member.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CallGrant } from '../../../src/api/grpc/call-grant.js';
import { grantPermission } from '../../../src/api/grpc/grant-permission.js';
import { NOBODY } from '../../../src/auth/identity.js';
import { Errors } from '../../../src/base/errors.js';
import { AUTH_CHANGES_OUTLIVED_MAX } from '../../../src/base/limits.js';
import { RequestKind } from '../../../src/wire/internal-raft-request.js';

const { permissionDenied: DENIED, invalidAuthToken: INVALID } = Errors;
const SHOP = { dataPrefix: 'shop/' };

function open(first = {}) {
  const facts = { isEnabled: true, isStrict: true, token: 'login', isValid: true, ...first };
  const auth = {
    get isEnabled() {
      return facts.isEnabled;
    },
    revision: 7,
    tokens: { idTokens: { isCached: (token) => token === 'id token' } },
    identify: () => (facts.isValid ? { username: 'alice', authRevision: 5 } : undefined),
    isSuperseded: () => facts.hasNewPassword === true,
    hasUser: () => true,
    barsIdTokensOf: () => facts.isRoot === true,
    rootRefusal: () => DENIED,
  };
  const state = { auth, tenants: { ofUser: () => facts.tenant } };
  const call = { peer: {}, metadata: (name) => (name === 'token' ? facts.token : undefined) };
  const grant = new CallGrant({ state, options: { hasStrictRevocation: facts.isStrict } }, call);
  return { grant, change: (later) => Object.assign(facts, later) };
}

test('a call ends with its password, its tenant or the bar on ID tokens of root', () => {
  for (const [first, later, expected] of [
    [{}, { hasNewPassword: true }, INVALID],
    [{ isStrict: false }, { hasNewPassword: true }, undefined],
    [{ token: 'id token' }, { hasNewPassword: true }, undefined],
    [{ token: 'id token' }, { isRoot: true }, INVALID],
    [{}, { isRoot: true, isValid: false }, undefined],
    [{ tenant: SHOP }, { tenant: { ...SHOP } }, undefined],
    [{ tenant: SHOP }, { tenant: { dataPrefix: 'other/' } }, DENIED],
    [{ tenant: SHOP }, { tenant: Errors.userNotFound }, DENIED],
    [{ tenant: SHOP, isStrict: false }, { tenant: undefined }, DENIED],
  ]) {
    const { grant, change } = open(first);
    change(later);
    assert.equal(grant.endReason(), expected, JSON.stringify([first, later]));
  }
});

test('only a user has a tenant, and only an enforced grant refuses', () => {
  for (const facts of [{ token: undefined }, { isValid: false }, { tenant: DENIED }])
    assert.equal(open({ tenant: SHOP, ...facts }).grant.tenant, undefined);
  assert.equal(open({ token: undefined }).grant.identity(), NOBODY);
  assert.equal(open({ isStrict: false }).grant.rootRefusal(), undefined);
  assert.equal(open({ isValid: false }).grant.rootRefusal(), INVALID);
  const { grant, change } = open();
  assert.equal(grant.rootRefusal(), DENIED);
  change({ isEnabled: false });
  assert.equal(grant.identity(), NOBODY);
});

test('a narrower grant that never takes effect fails after a bounded number of attempts', () => {
  for (const [key, isOver, revocations, expected] of [
    ['a', false, AUTH_CHANGES_OUTLIVED_MAX + 1, Errors.authOldRevision],
    ['a', true, 1, Errors.authOldRevision],
    ['b', false, 0, 'applied'],
  ]) {
    const stored = ['', 'z'].map((rangeEnd) => ({ key: 'a', rangeEnd, permType: 2 }));
    const [kinds, outcomes] = [[], []];
    const server = {
      state: { auth: { isEnabled: false, permissionsOf: () => stored } },
      write({ kind }, answer) {
        kinds.push(kind);
        answer('applied');
      },
    };
    const grant = { role: 'r', permission: { key, rangeEnd: 'z', permType: 0 }, bytes: [] };
    grantPermission(server, { isOver: () => isOver }, grant, (outcome) => outcomes.push(outcome));
    assert.equal(
      kinds.filter((kind) => kind === RequestKind.authRoleRevokePermission).length,
      revocations,
    );
    assert.deepEqual(outcomes, [expected]);
  }
});
