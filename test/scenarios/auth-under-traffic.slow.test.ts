// Three members, users who write all the time, and an administrator who takes and gives roles and
// permissions, replaces users and passwords, and turns authentication off and on, while members are
// cut off. Whatever each member makes of it, all must make the same: what was acknowledged is
// there, what was refused is not, and users, roles and keys are equal to the byte.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Code } from '../../src/base/errors.js';
import { createPrng, type Prng } from '../../src/host/prng.js';
import type { BucketName } from '../../src/storage/backend/backend.js';
import {
  decodeAuthenticateResponse,
  encodeAuthDisableRequest,
  encodeAuthEnableRequest,
  encodeAuthenticateRequest,
  encodeAuthRoleGrantPermissionRequest,
  encodeAuthRoleRevokePermissionRequest,
  encodeAuthUserAddRequest,
  encodeAuthUserChangePasswordRequest,
  encodeAuthUserDeleteRequest,
  encodeAuthUserGrantRoleRequest,
  encodeAuthUserRevokeRoleRequest,
  encodePutRequest,
  newAuthUserAddRequest,
  newAuthUserChangePasswordRequest,
  newPutRequest,
} from '../../src/wire/gen/etcdserverpb.js';
import { Caller, type Token } from './auth-world.js';
import { startedCluster } from '../harness/virtual/cluster-on-virtual-time.js';
import type { Call } from './grpc-of-member.js';
import type { MemberOnVirtualTime } from '../harness/virtual/member-on-virtual-time.js';

const NAMES = ['ann', 'bob', 'cleo'];
const DURATION_MS = 12_000;
const CUT_EVERY_MS = 2500;
const CUT_MS = 1500;

interface Story {
  readonly random: Prng;
  /** At the members that are not cut off: elsewhere a call would wait for seconds. */
  callers: readonly Caller[];
  keysCount: number;
  changesCount: number;
  readonly acknowledged: string[];
  readonly refused: string[];
}

/** One call after the other, each at any member, with a token while there is a good one. */
class Client {
  readonly story: Story;
  private readonly name: string;
  private readonly next: (client: Client) => void;
  private token: Token | undefined;
  private call: Call | undefined;
  private ended: (code: number, message: Uint8Array) => void = () => undefined;

  constructor(story: Story, name: string, next: (client: Client) => void) {
    this.story = story;
    this.name = name;
    this.next = next;
  }

  step(): void {
    const status = this.call?.status();
    if (this.call !== undefined && status === undefined) return;
    const message = this.call?.messages[0] ?? new Uint8Array(0);
    if (status !== undefined) this.ended(status.code, message);
    if (status?.code === Code.unauthenticated || status?.code === Code.invalidArgument) {
      this.token = undefined;
    }
    if (this.token === undefined) this.login();
    else this.next(this);
  }

  ask(method: string, bytes: Uint8Array, ended: (code: number) => void): void {
    this.open(method, bytes, ended);
  }

  private login(): void {
    const request = encodeAuthenticateRequest({ name: this.name, password: this.name });
    this.open('Auth/Authenticate', request, (code, message) => {
      if (code === Code.ok) this.token = { token: decodeAuthenticateResponse(message).token };
      // While authentication is off, any will do.
      else if (code === Code.failedPrecondition) this.token = { token: 'none' };
    });
  }

  private open(method: string, bytes: Uint8Array, ended: typeof this.ended): void {
    const caller = pick(this.story.random, this.story.callers);
    this.ended = ended;
    this.call = caller.grpc.open(`etcdserverpb.${method}`, this.token);
    this.call.send(bytes);
    this.call.halfClose();
  }
}

function write(client: Client): void {
  const { story } = client;
  const { random, acknowledged, refused } = story;
  const key = `${pick(random, NAMES)}/${story.keysCount++}`;
  client.ask('KV/Put', encodePutRequest(newPutRequest({ key })), (code) => {
    const no: number[] = [Code.invalidArgument, Code.permissionDenied, Code.unauthenticated];
    if (code === Code.ok) acknowledged.push(key);
    else if (no.includes(code)) refused.push(key);
  });
}

function administer(client: Client): void {
  const { story } = client;
  const [method, bytes] = pick(story.random, changesOf(pick(story.random, NAMES)));
  client.ask(`Auth/${method}`, bytes, (code) => {
    if (code === Code.ok) story.changesCount++;
  });
}

/** What gives comes twice: there should be something to take. */
function changesOf(name: string): [method: string, bytes: Uint8Array][] {
  const perm = { permType: 2, key: `${name}/`, rangeEnd: `${name}0` };
  const { key, rangeEnd } = perm;
  const user = newAuthUserAddRequest({ name, password: name });
  const password = newAuthUserChangePasswordRequest({ name, password: name });
  const giving: [string, Uint8Array][] = [
    ['UserGrantRole', encodeAuthUserGrantRoleRequest({ user: name, role: name })],
    ['RoleGrantPermission', encodeAuthRoleGrantPermissionRequest({ name, perm })],
    ['UserAdd', encodeAuthUserAddRequest(user)],
    ['AuthEnable', encodeAuthEnableRequest({})],
  ];
  const revoked = { role: name, key, rangeEnd };
  return [
    ...giving,
    ...giving,
    ['UserRevokeRole', encodeAuthUserRevokeRoleRequest({ name, role: name })],
    ['RoleRevokePermission', encodeAuthRoleRevokePermissionRequest(revoked)],
    ['UserChangePassword', encodeAuthUserChangePasswordRequest(password)],
    ['UserDelete', encodeAuthUserDeleteRequest({ name })],
    ['AuthDisable', encodeAuthDisableRequest({})],
  ];
}

function pick<Item>(random: Prng, items: readonly Item[]): Item {
  return items[random.below(items.length)] ?? assert.fail('nothing to pick');
}

function recordsOf(member: MemberOnVirtualTime): string[] {
  const records: string[] = [`hash ${member.hash()}`];
  for (const bucket of ['auth', 'authUsers', 'authRoles'] satisfies BucketName[]) {
    member.running().state.backend.scan(bucket, '', undefined, (key, value) => {
      records.push(`${bucket} ${key} ${Buffer.from(value).toString('hex')}`);
      return true;
    });
  }
  return records;
}

for (const seed of [1, 2]) {
  test(`users and roles change under traffic, seed ${seed}`, () => {
    // Who was cut off gets the leader's database, users included.
    const options = { snapshotCount: 100, snapshotCatchupEntries: 5 };
    const cluster = startedCluster(['a', 'b', 'c'], options);
    const members = [...cluster.members.values()];
    const first = new Caller(cluster.leader());
    for (const name of NAMES) {
      first.addUser(name);
      first.addRole(name);
      first.permit(name, [`${name}/`, `${name}0`]);
      first.giveRole(name, name);
    }
    first.enable();
    const callers = members.map((member) => new Caller(member));
    const counts = { keysCount: 0, changesCount: 0, acknowledged: [], refused: [] };
    const story: Story = { random: createPrng(seed), callers, ...counts };
    const clients = NAMES.map((name) => new Client(story, name, write));
    clients.push(new Client(story, 'root', administer));
    // A call that a cut has swallowed holds up its client for seconds, so the run may need longer.
    const isThin = (): boolean => story.changesCount <= 30;
    for (let ms = 0; ms < DURATION_MS || (isThin() && ms < 3 * DURATION_MS); ms++) {
      if (ms % CUT_EVERY_MS === CUT_EVERY_MS - CUT_MS) {
        const away = story.random.below(members.length);
        cluster.cut(members[away] ?? assert.fail());
        story.callers = callers.filter((_, at) => at !== away);
      }
      if (ms % CUT_EVERY_MS === 0) {
        cluster.mend();
        story.callers = callers;
      }
      for (const client of clients) client.step();
      cluster.time.advance(1);
    }
    cluster.mend();
    cluster.time.advance(10_000);
    assert.ok(cluster.snapshotsSent > 0, 'nobody was too far behind');
    const [one, ...others] = members.map(recordsOf);
    for (const other of others) assert.deepEqual(other, one);
    for (const member of members) {
      const { store } = member.running().state;
      const isThere = (key: string): boolean => store.readKey(key, 0) !== undefined;
      assert.deepEqual(
        story.acknowledged.filter((key) => !isThere(key)),
        [],
      );
      assert.deepEqual(story.refused.filter(isThere), []);
    }
    const { changesCount, acknowledged, refused } = story;
    const seen = [changesCount, acknowledged.length, refused.length];
    assert.ok(Math.min(...seen) > 30, `changes, yes, no: ${seen.join(', ')}`);
  });
}
