// What a caller could not start now does not continue, and a caller that is not a user changes nothing:
// each credential, each change, each call that stays open on each transport, and each method.
// test/scenarios/access/revocation.test.ts has the cases that depend on time.

import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { RECORDS } from '../../src/api/methods/records.js';
import { until } from '../harness/eventually.js';
import { type DescribedCall, type Outcome, routesOf } from './described-calls.js';
import { CREDENTIALS, type Credential, GRANTED, RevocationMember } from './revocation-member.js';
import { encodeRequest, methodRows, nameOf, STORED } from './walked-methods.js';

interface Change {
  /** The credentials whose calls end, and those whose calls continue. It does not apply to others. */
  readonly ends?: readonly Credential[];
  readonly keeps?: readonly Credential[];
  /** Only the calls that wait for a lock or an election end. */
  readonly keepsReads?: true;
  prepare?(member: RevocationMember): Promise<unknown>;
  apply(member: RevocationMember): Promise<unknown>;
  afterWrites?(member: RevocationMember): Promise<unknown>;
}

const PASSWORDS = ['simple token', 'JWT', 'tenant'] as const;
const EXTERNAL = ['certificate', 'ID token'] as const;
const USERS = [...PASSWORDS, ...EXTERNAL];
const WITH_ROLE = USERS.filter((credential) => credential !== 'tenant');

const grant = ({ root }: RevocationMember, permType: number) =>
  root.auth.roleGrantPermission({ name: 'alice', perm: { ...GRANTED, permType } });
const revoke = ({ root }: RevocationMember) =>
  root.auth.roleRevokePermission({ role: 'alice', ...GRANTED });

const CHANGES: Readonly<Record<string, Change>> = {
  'auth enable': {
    ends: ['none', 'simple token', 'JWT'],
    keeps: ['certificate'],
    prepare: ({ root }) => root.auth.authDisable(),
    apply: ({ root }) => root.auth.authEnable(),
  },
  'user delete': { ends: USERS, apply: ({ root }) => root.auth.userDelete({ name: 'alice' }) },
  'user delete and add': {
    ends: PASSWORDS,
    keeps: EXTERNAL,
    apply: (member) => member.createUser('alice'),
  },
  'user passwd': {
    ends: PASSWORDS,
    keeps: EXTERNAL,
    apply: ({ root }) => root.auth.userChangePassword({ name: 'alice', password: 'new' }),
  },
  'user passwd with the same password': {
    keeps: USERS,
    apply: ({ root }) => root.auth.userChangePassword({ name: 'alice', password: 'p' }),
  },
  'user revoke-role': {
    ends: WITH_ROLE,
    apply: ({ root }) => root.auth.userRevokeRole({ name: 'alice', role: 'alice' }),
  },
  'role delete': { ends: WITH_ROLE, apply: ({ root }) => root.auth.roleDelete({ role: 'alice' }) },
  'role revoke-permission': { ends: WITH_ROLE, apply: revoke },
  'role grant-permission write': { ends: WITH_ROLE, apply: (member) => grant(member, 1) },
  'role grant-permission read': {
    ends: WITH_ROLE,
    keepsReads: true,
    apply: (member) => grant(member, 0),
  },
  'revoke and grant again': {
    keeps: WITH_ROLE,
    apply: (member) => revoke(member).then(() => grant(member, 2)),
  },
  'revoke, write and grant again': {
    keeps: WITH_ROLE,
    apply: revoke,
    afterWrites: (member) => grant(member, 2),
  },
  'tenant remove-user': {
    ends: ['tenant'],
    apply: ({ root }) => root.tenant.tenantRemoveUser({ name: 'team', user: 'alice' }),
  },
  'changes to another user': { keeps: USERS, apply: (member) => member.createUser('carol') },
  'auth disable and enable': {
    keeps: WITH_ROLE,
    apply: ({ root }) => root.auth.authDisable().then(() => root.auth.authEnable()),
  },
  'auth disable': { keeps: WITH_ROLE, apply: ({ root }) => root.auth.authDisable() },
};

const SECRET = 'written afterwards';
const REFUSAL =
  /permission denied|invalid auth token|auth store is old|user name (is empty|not found)|no longer valid/;
const LAST_MESSAGE = new RegExp(`${btoa(SECRET)}|canceled`);

type Transport = (call: DescribedCall) => Promise<Outcome>;
/** For each open call, whether it got what was written or released after the change. */
type OpenCalls = Record<string, Promise<boolean>>;

function transportsOf({ credential, direct, proxy }: RevocationMember): Record<string, Transport> {
  if (credential === 'certificate') return { gRPC: (call) => direct.grpc(call) };
  return {
    gRPC: (call) => direct.grpc(call),
    proxy: (call) => proxy.grpc(call),
    gateway: (call) => direct.gateway(call),
    WebSocket: (call) => direct.webSocket(call),
    console: (call) => direct.webSocket({ ...call, route: `/console${routesOf(call.method)[0]}` }),
  };
}

function callOf(name: string, fields: object, token: string | undefined): DescribedCall {
  const method = RECORDS.find((record) => record.name === name);
  return { method, request: encodeRequest(method, fields), token };
}

function isRefused(outcome: Outcome): boolean {
  return REFUSAL.test(JSON.stringify(outcome));
}

/** Opens alice's calls, applies the change, and then gives each call something to report. */
class Round {
  private readonly member: RevocationMember;
  private readonly prefix: string;
  private readonly calls: OpenCalls = {};
  private lease: bigint;

  constructor(member: RevocationMember, name: string) {
    this.member = member;
    this.prefix = `k/${name}/`;
  }

  async run(change: Change): Promise<Record<string, boolean>> {
    const { member, prefix } = this;
    await member.createUser('alice');
    await change.prepare?.(member);
    this.lease = (await member.bob.lease.leaseGrant({ ttl: 600 })).id;
    const { leader } = await member.bob.election.campaign({
      name: `${prefix}observed`,
      lease: this.lease,
    });
    await this.open(await member.tokenOfAlice());
    await change.apply(member);
    await member.bob.kv.put({ key: prefix, value: SECRET });
    await member.bob.election.proclaim({ leader, value: SECRET });
    const headers = { authorization: `Basic ${btoa('bob:p')}` };
    assert.ok(
      (await fetch(`${member.url}/v2/keys/v2?value=${SECRET}`, { method: 'PUT', headers })).ok,
    );
    await member.bob.lease.leaseRevoke({ id: this.lease });
    await change.afterWrites?.(member);
    const results = Object.entries(this.calls).map(async ([name, call]) => [name, await call]);
    return Object.fromEntries(await Promise.all(results));
  }

  async countQueued(name = ''): Promise<number> {
    const key = `${this.prefix}queue/${name}`;
    return (await this.member.bob.kv.range({ key, rangeEnd: `${key}~` })).count;
  }

  private async open(token: string | undefined): Promise<void> {
    const { member, prefix } = this;
    const transports = transportsOf(member);
    const watch = { createRequest: { key: prefix } };
    const bobsToken = await member.logIn('bob');
    // The proxy must not serve alice from the watch that it has opened for bob.
    if (transports.proxy && bobsToken)
      await this.stream('bob', transports.proxy, callOf('Watch.Watch', watch, bobsToken));
    const observe = callOf('Election.Observe', { name: `${prefix}observed` }, token);
    const opened = Object.entries(transports).flatMap(([name, send]) => [
      this.stream(`Watch by ${name}`, send, callOf('Watch.Watch', watch, token)),
      this.stream(`Observe by ${name}`, send, observe),
      this.queue(`Lock by ${name}`, send, (fields) => callOf('Lock.Lock', fields, token)),
      this.queue(`Campaign by ${name}`, send, (fields) =>
        callOf('Election.Campaign', fields, token),
      ),
    ]);
    await Promise.all(opened);
    if (member.credential === 'certificate') return;
    const response = await fetch(`${member.url}/v2/keys/v2?wait=true`, {
      headers: token && { authorization: token },
    });
    assert.equal(response.status, 200);
    this.calls['v2 wait'] = response.text().then((text) => text.includes(SECRET));
  }

  private async stream(name: string, send: Transport, call: DescribedCall): Promise<void> {
    const first = await new Promise<string>((onMessage) => {
      this.calls[name] = send({ ...call, until: LAST_MESSAGE, onMessage }).then((outcome) => {
        onMessage(`canceled: ${outcome.error}`);
        const hasSecret = JSON.stringify(outcome).includes(btoa(SECRET));
        assert.ok(hasSecret || isRefused(outcome), `${name}: ${JSON.stringify(outcome)}`);
        return hasSecret;
      });
    });
    assert.doesNotMatch(first, /canceled|error/, name);
  }

  private async queue(
    name: string,
    send: Transport,
    call: (fields: object) => DescribedCall,
  ): Promise<void> {
    const { lock, lease } = this.member.bob;
    const queue = `${this.prefix}queue/${name}`;
    await lock.lock({ name: queue, lease: this.lease });
    const { id } = await lease.leaseGrant({ ttl: 600 });
    this.calls[name] = send(call({ name: queue, lease: id })).then((outcome) => {
      assert.ok(outcome.error === '' || isRefused(outcome), `${name}: ${outcome.error}`);
      return outcome.error === '';
    });
    await until(async () => (await this.countQueued(name)) === 2, 5);
  }
}

const isQueued = (call: string): boolean => /^(Lock|Campaign)/.test(call);

async function checkOpenCalls(
  member: RevocationMember,
  name: string,
  change: Change,
): Promise<void> {
  const round = new Round(member, name);
  const results = await round.run(change);
  const continues = (call: string): boolean =>
    call === 'bob' ||
    !change.ends?.includes(member.credential) ||
    (change.keepsReads === true && !isQueued(call));
  const calls = Object.keys(results);
  assert.deepEqual(results, Object.fromEntries(calls.map((call) => [call, continues(call)])));
  const winners = calls.filter(isQueued).filter(continues);
  await until(async () => (await round.countQueued()) === winners.length, 5);
}

/** They change nothing, and probes call them with certificates that name no user. */
const OPEN_TO_CERTIFICATES = ['Lease/LeaseTimeToLive', 'Cluster/MemberList', 'Maintenance/Status'];

/** The methods that still serve an administrator's credential after the change. */
async function servedMethods(member: RevocationMember, change: Change): Promise<string[]> {
  await member.root.auth.authEnable();
  await member.createUser('alice');
  // It gives Observe a leader to report, and LeaseLeases a key to authorize.
  const { id: lease } = await member.bob.lease.leaseGrant({ ttl: 600 });
  await member.bob.kv.put({ key: `${STORED.election}/1`, lease });
  if (member.credential !== 'tenant')
    await member.root.auth.userGrantRole({ user: 'alice', role: 'root' });
  const token = await member.tokenOfAlice();
  await change.apply(member);
  const rows = methodRows(member.peerUrl);
  const served = new Set<string>();
  for (const method of RECORDS) {
    const name = nameOf(method);
    const { access, request } = rows[name];
    if (access === 'anyone' || access === 'valid or no token') continue;
    const call = { ...callOf(method.name, request?.('k/new'), token), until: '{' };
    for (const [transport, send] of Object.entries(transportsOf(member))) {
      if (routesOf(method).length === 0 && transport !== 'gRPC' && transport !== 'proxy') continue;
      // The proxy lists itself, without a call to the cluster.
      if (transport === 'proxy' && name === 'Cluster/MemberList') continue;
      if (!isRefused(await send(call))) served.add(name);
    }
    // Everything is served from here on.
    if (served.has('Auth/AuthDisable')) break;
  }
  return [...served];
}

// Each lost permission takes ten idle seconds.
describe('changes of access', { concurrency: true }, () => {
  for (const credential of CREDENTIALS) {
    test(`credential: ${credential}`, async (t) => {
      const member = new RevocationMember(credential);
      await member.start(t);
      for (const [name, change] of Object.entries(CHANGES)) {
        if (!change.ends?.includes(credential) && !change.keeps?.includes(credential)) continue;
        await t.test(`open calls after ${name}`, () => checkOpenCalls(member, name, change));
      }
      for (const name of ['user delete', 'user passwd']) {
        if (CHANGES[name].keeps?.includes(credential)) continue;
        await t.test(`each method after ${name}`, async () => {
          const expected = credential === 'certificate' ? OPEN_TO_CERTIFICATES : [];
          assert.deepEqual(await servedMethods(member, CHANGES[name]), expected);
        });
      }
    });
  }
});

test('--auth-strict-revocation=false keeps watches and old JWTs, as Go etcd does', async (t) => {
  const member = new RevocationMember('JWT');
  await member.start(t, ['--auth-strict-revocation=false']);
  const results = await new Round(member, 'flag').run(CHANGES['user delete']);
  for (const [call, continues] of Object.entries(results))
    assert.equal(continues, !isQueued(call), call);
  assert.ok((await servedMethods(member, CHANGES['user delete'])).includes('Lease/LeaseGrant'));
  assert.ok((await servedMethods(member, CHANGES['user passwd'])).includes('Maintenance/Snapshot'));
});
