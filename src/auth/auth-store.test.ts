// Users and roles on a backend in memory: what each change does and refuses, in etcd's words, and
// the records that it leaves.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryBackends } from '../../test/harness/memory-backend.js';
import { fromLatin1 } from '../base/bytes.js';
import { type EtcdError, Errors } from '../base/errors.js';
import { silentLogger } from '../base/log.js';
import { createNodeCrypto } from '../host/node/node-crypto.js';
import { VirtualTime } from '../../test/doubles/virtual-time.js';
import type { Backend, BucketName } from '../storage/backend/backend.js';
import { newPermission, PermissionType } from '../wire/gen/authpb.js';
import { AuthStore } from './auth-store.js';
import { SimpleTokens } from './simple-tokens.js';

const { read, write, readwrite } = PermissionType;
const HASH = fromLatin1(`$2a$10$${'x'.repeat(53)}`);

class World {
  readonly time = new VirtualTime();
  readonly backend: Backend = memoryBackends.open(this.time);
  readonly tokens = new SimpleTokens({ clock: this.time, crypto: createNodeCrypto() }, 300);
  auth = this.open();

  open(): AuthStore {
    const { backend, tokens } = this;
    const auth = new AuthStore({ backend, tokens, log: silentLogger });
    auth.begin();
    this.auth = auth;
    return auth;
  }

  /** root, and whoever is named with permissions of his own. */
  enabled(users: Record<string, [number, string, string][]> = {}): AuthStore {
    const { auth } = this;
    auth.addUser('root', undefined, HASH);
    auth.grantRole('root', 'root');
    for (const [name, permissions] of Object.entries(users)) {
      auth.addUser(name, undefined, HASH);
      auth.addRole(`of ${name}`);
      auth.grantRole(name, `of ${name}`);
      for (const [permType, key, rangeEnd] of permissions) {
        auth.grantPermission(`of ${name}`, newPermission({ permType, key, rangeEnd }));
      }
    }
    assert.equal(auth.enable(), undefined);
    return auth;
  }

  record(bucket: BucketName, key: string): string | undefined {
    const value = this.backend.get(bucket, key);
    return value && Buffer.from(value).toString('hex');
  }

  token(username: string): string {
    const prefix = this.tokens.newPrefix();
    const index = this.auth.revision;
    return this.tokens.issue({ username, prefix, index, authRevision: 1, isAsked: true });
  }
}

test('records are those of etcd, byte for byte', () => {
  const world = new World();
  const { auth } = world;
  assert.equal(world.record('auth', 'authRevision'), '0000000000000001');
  auth.addUser('a', undefined, fromLatin1('pw'));
  auth.addUser('np', { noPassword: true }, undefined);
  auth.addRole('ra');
  auth.grantPermission('ra', newPermission({ permType: read, key: 'b', rangeEnd: 'd' }));
  auth.grantPermission('ra', newPermission({ permType: readwrite, key: 'a' }));
  auth.grantRole('a', 'ra');
  assert.equal(world.record('authUsers', 'a'), '0a0161' + '12027077' + '1a027261' + '2200');
  assert.equal(world.record('authUsers', 'np'), '0a026e70' + '22020801');
  assert.equal(
    world.record('authRoles', 'ra'),
    '0a027261' + '120508021201' + '61' + '12061201621a0164',
  );
  assert.equal(world.record('auth', 'authRevision'), '0000000000000007');
  assert.equal(world.record('auth', 'authEnabled'), undefined);
});

test('what is refused, and that it changes nothing', () => {
  const world = new World();
  const { auth } = world;
  const refused = (rows: [string, () => EtcdError | undefined, EtcdError][]): void => {
    for (const [name, act, expected] of rows) {
      const { revision } = auth;
      assert.equal(act(), expected, name);
      assert.equal(auth.revision, revision, `${name}: the revision moved`);
    }
  };
  refused([['enable without root', () => auth.enable(), Errors.rootUserNotExist]]);
  auth.addUser('root', undefined, HASH);
  refused([['enable without its role', () => auth.enable(), Errors.rootRoleNotExist]]);
  auth.grantRole('root', 'root');
  auth.addRole('r');
  const granted = newPermission({ key: 'b', rangeEnd: 'a' });
  refused([
    ['no name', () => auth.addUser('', undefined, HASH), Errors.userEmpty],
    ['twice', () => auth.addUser('root', undefined, HASH), Errors.userAlreadyExist],
    ['bad base64', () => auth.addUser('u', undefined, 'unreadable'), Errors.noPasswordUser],
    ['delete nobody', () => auth.deleteUser('u'), Errors.userNotFound],
    ['password of nobody', () => auth.changePassword('u', HASH), Errors.userNotFound],
    ['role to nobody', () => auth.grantRole('u', 'r'), Errors.userNotFound],
    ['no such role', () => auth.grantRole('root', 'x'), Errors.roleNotFound],
    ['not his', () => auth.revokeRole('root', 'r'), Errors.roleNotGranted],
    ['role without a name', () => auth.addRole(''), Errors.roleEmpty],
    ['role twice', () => auth.addRole('r'), Errors.roleAlreadyExist],
    ['delete no role', () => auth.deleteRole('x'), Errors.roleNotFound],
    ['nothing granted', () => auth.grantPermission('r', undefined), Errors.permissionNotGiven],
    ['inverted', () => auth.grantPermission('r', granted), Errors.invalidAuthMgmt],
    ['not granted', () => auth.revokePermission('r', 'a', ''), Errors.permissionNotGranted],
  ]);
  assert.equal(auth.enable(), undefined);
  refused([
    ['delete root', () => auth.deleteUser('root'), Errors.invalidAuthMgmt],
    ['take its role', () => auth.revokeRole('root', 'root'), Errors.invalidAuthMgmt],
    ['delete its role', () => auth.deleteRole('root'), Errors.invalidAuthMgmt],
    ['enable again', () => auth.enable() ?? Errors.canceled, Errors.canceled],
  ]);
});

test('who may what', () => {
  const world = new World();
  const auth = world.enabled({
    reader: [
      [read, 'a', 'c'],
      [read, 'c', 'e'],
      [write, 'z', ''],
    ],
    open: [[readwrite, 'm', '\0']],
  });
  const ask = (username: string, right: 'read' | 'write', key: string, rangeEnd = ''): string => {
    const who = { username, authRevision: username === '' ? 0 : auth.revision };
    return auth.keyRefusal(who, right, key, rangeEnd)?.message ?? 'yes';
  };
  const denied = Errors.permissionDenied.message;
  assert.equal(ask('root', 'write', '\0', '\0'), 'yes');
  assert.equal(ask('reader', 'read', 'b', 'd'), 'yes', 'over two that touch');
  assert.equal(ask('reader', 'read', 'b', 'f'), denied);
  assert.equal(ask('reader', 'write', 'b'), denied);
  assert.equal(ask('reader', 'write', 'z'), 'yes');
  assert.equal(ask('reader', 'read', 'z'), denied);
  assert.equal(ask('open', 'read', 'n', '\0'), 'yes');
  assert.equal(ask('open', 'read', 'a', '\0'), denied);
  assert.equal(ask('nobody', 'read', 'a'), denied);
  assert.equal(ask('', 'read', 'a'), Errors.userEmpty.message);
  const old = { username: 'root', authRevision: auth.revision - 1 };
  assert.equal(auth.keyRefusal(old, 'read', 'a', ''), Errors.authOldRevision);
  assert.equal(auth.rootRefusal(old), undefined, 'who is root is not asked when');
  auth.deleteRole('of reader');
  assert.equal(ask('reader', 'read', 'b'), denied, 'at once');
  auth.disable();
  assert.equal(ask('', 'read', 'a'), 'yes');
});

test('a range that is granted again gets the new kind, if it is the first of its key', () => {
  const { auth } = new World();
  auth.addRole('r');
  const grant = (permType: number, key: string, rangeEnd = ''): void => {
    assert.equal(auth.grantPermission('r', newPermission({ permType, key, rangeEnd })), undefined);
  };
  const listed = (): string => {
    const permissions = auth.permissionsOf('r');
    assert.ok(!('kind' in permissions));
    return permissions.map((one) => `${one.key}-${one.rangeEnd}:${one.permType}`).join(' ');
  };
  grant(read, 'a');
  grant(read, 'a', 'b');
  grant(write, 'a');
  assert.equal(listed(), 'a-:1 a-b:0');
  grant(write, 'a', 'b');
  assert.equal(listed(), 'a-:1 a-b:0 a-b:1', 'etcd looks at the first of a key only');
});

test('tokens go with their users, and with authentication', () => {
  const world = new World();
  const auth = world.enabled({ one: [], two: [] });
  const tokens = ['root', 'one', 'two'].map((name, at) => {
    const prefix = world.tokens.newPrefix();
    return world.tokens.issue({
      ...{ username: name, prefix, index: 100 + at },
      ...{ authRevision: 1, isAsked: true },
    });
  });
  const known = (): (string | undefined)[] =>
    tokens.map((token) => world.tokens.identify(token, 5)?.username);
  assert.deepEqual(known(), ['root', 'one', 'two']);
  auth.changePassword('one', HASH);
  auth.deleteUser('two');
  assert.deepEqual(known(), ['root', undefined, undefined]);
  auth.disable();
  assert.deepEqual(known(), [undefined, undefined, undefined]);
});

test('a store that comes by snapshot keeps the tokens if nothing has changed', () => {
  const changes: [change: (store: AuthStore) => void, username: string | undefined][] = [
    [() => undefined, 'one'],
    [(store) => store.changePassword('one', fromLatin1('other')), undefined],
    // Nothing else in the records tells that all tokens have ended.
    [(store) => [store.disable(), store.enable()], undefined],
  ];
  for (const [change, username] of changes) {
    const world = new World();
    const before = world.enabled({ one: [] });
    const prefix = world.tokens.newPrefix();
    const login = { username: 'one', prefix, index: 7, authRevision: 1, isAsked: true };
    const token = world.tokens.issue(login);
    const later = new World();
    change(later.enabled({ one: [] }));
    const { backend } = later;
    const after = new AuthStore({ backend, tokens: world.tokens, log: silentLogger });
    after.follow(before);
    assert.equal(world.tokens.identify(token, 5)?.username, username);
  }
});

test('deleting a role builds no permissions until a key is checked', (t) => {
  const world = new World();
  const auth = world.enabled({ a: [[read, 'a', '']], b: [[read, 'b', '']], c: [[read, 'c', '']] });
  auth.grantRole('b', 'of a');
  const { mock } = t.mock.method(world.backend, 'get');
  const rolesRead = () =>
    mock.calls.flatMap(({ arguments: [bucket, name] }) => (bucket === 'authRoles' ? name : []));
  auth.deleteRole('of a');
  assert.deepEqual(auth.rolesOf('b'), ['of b']);
  assert.deepEqual(rolesRead(), ['of a']);
  const who = { username: 'b', authRevision: auth.revision };
  assert.equal(auth.keyRefusal(who, 'read', 'a', ''), Errors.permissionDenied);
  assert.equal(auth.keyRefusal(who, 'read', 'b', ''), undefined);
  assert.deepEqual(rolesRead(), ['of a', 'of b']);
});
