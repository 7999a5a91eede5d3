// The access file as people and tools write it, its errors, and the round trip through an export.

import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { parse } from 'yaml';
import { temporaryFolder } from '../../../../test/harness/folders.js';
import { Errors } from '../../../base/errors.js';
import { EtcdError } from '../../../client/calls/etcd-error.js';
import { Input } from '../input.js';
import { clusterAccessOf, findNewPasswords } from './cluster-reader.js';
import { documentOf, yamlLines } from './file-text.js';
import { parseAccessFile } from './parser.js';
import { planAccess } from './planner.js';
import { readAccessFile, readPasswords } from './sources.js';
import { stepText } from './step-text.js';

const SAMPLE = `roles:
  app:
    - {type: readwrite, prefix: /é/}
    - type: read
      key: /flag
tenants:
  shop: {max-keys: 5}
users:
  alice:
    roles: [app]
  bob:
    tenant: shop
    read-only: true
`;

function read(content) {
  const input = new Input(async function* () {
    yield Buffer.from(content);
  });
  return readAccessFile('-', { input });
}

function plan(file, cluster = clusterAccessOf(new Map(), new Map())) {
  return planAccess({ cluster, file, prunes: true, caller: '', newPasswords: new Set() }).map(
    stepText,
  );
}

test('CRLF, a BOM, UTF-16, comments and JSON give the same plan', async () => {
  for (const content of [
    SAMPLE,
    SAMPLE.replaceAll('\n', '\r\n'),
    `\ufeff${SAMPLE}`,
    Buffer.from(`\ufeff${SAMPLE}`, 'utf16le'),
    `# Access\n---\n${SAMPLE.replaceAll('\n', ' # note\n\n')}`,
    SAMPLE.replace('app:', '&name app:').replace('[app]', '[*name]').replace('true', 'Yes'),
    JSON.stringify(parse(SAMPLE)),
    SAMPLE.replace('5', '5.0'),
    `\ufeff${JSON.stringify(parse(SAMPLE), null, '\t').replaceAll('\n', '\r\n')}`,
  ]) {
    assert.deepEqual(plan(await read(content)), [
      'role add app',
      'role grant-permission app {type: readwrite, prefix: "/é/"}',
      'role grant-permission app {type: read, key: /flag}',
      'tenant add shop --max-keys 5',
      'user add alice --no-password',
      'user grant-role alice app',
      'user add bob --no-password',
      'tenant add-user shop bob --read-only',
    ]);
  }
});

test('keys keep their bytes', () => {
  const keyOf = (text) =>
    parseAccessFile(`roles: {r: [{type: read, key: ${text}}]}`).roles.get('r')[0].key;
  for (const text of ['no', '010', '1e3', '1.10', '0x1F', '2027-01-01', '12:30', 'NULL', 'Null'])
    assert.equal(keyOf(text), text);
  for (const text of ['null', '~']) {
    assert.equal(keyOf(`"${text}"`), text);
    assert.equal(keyOf(`!!str ${text}`), text);
  }
  for (const text of ['!!binary /wA=', '{base64: /wA=}']) assert.equal(keyOf(text), '\xff\0');
  assert.equal(keyOf('"\\ud83d\\ude00"'), '\xf0\x9f\x98\x80');
});

test('an export needs no change, and means the same in YAML 1.1', async () => {
  const names = [
    'no',
    '010',
    '__proto__',
    '<<',
    'a: b #c',
    ' "\\\n',
    '\ufeffé\ufffd\u2028😀',
    '*',
    '1KB',
    'n'.repeat(1100),
  ];
  const keys = [
    ...names.map((name) => Buffer.from(name).toString('latin1')),
    ...Array.from({ length: 256 }, (_, byte) => String.fromCharCode(byte)),
  ];
  const permissions = keys.flatMap((key, index) =>
    ['', '\0', `${key}z`].map((rangeEnd) => ({ key, rangeEnd, permType: index % 3 })),
  );
  const cluster = clusterAccessOf(
    new Map([['all', permissions], ...names.map((name) => [name, []])]),
    new Map(names.map((name) => [name, [name, 'root']])),
  );
  const text = yamlLines(documentOf(cluster)).join('\n');
  assert.deepEqual(plan(await read(text), cluster), []);
  assert.deepEqual(parse(text, { version: '1.1' }), documentOf(cluster));
});

test('an error names its line, and shows no password', async () => {
  const permission = (fields) => `roles:\n  r:\n    - {${fields}}`;
  const user = (fields) => `tenants: {t: }\nusers:\n  u: {${fields}}`;
  for (const [content, line, message] of [
    ['', 1, /is empty/],
    ['# users\n', 1, /is empty/],
    ['users:\n', 1, /is empty/],
    ['roles: {}\nuser: {}', 2, /unknown field "user"; did you mean "users"/],
    ['users:\n  - u', 1, /must be a mapping/],
    ['users:\n  u:\n  u:', 3, /user "u" is already defined on line 2/],
    ['users:\n\tu:', 2, /invalid YAML/],
    ['users: {}\n---\nroles: {}', 2, /second YAML document/],
    ['// note\n{"users": {}}', 1, /start a comment with "#"/],
    ['```yaml\nusers: {}\n```', 1, /Markdown code fence/],
    ['users:\n  <<: {}', 2, /merge keys/],
    ['users:\n  "": {}', 2, /a user name needs/],
    ['roles:\n  root: []', 2, /built in/],
    ['roles:\n  __tenants/t: []', 2, /reserved prefix/],
    ['tenants:\n  a/b: {}', 2, /invalid name/],
    ['tenants:\n  t: {max-bytes: 1.5G}', 2, /must be a size/],
    ['tenants:\n  t: {max-keys: -1}', 2, /whole number/],
    [permission('type: read, prefix: '), 3, /"prefix" has no value/],
    [permission('type: read, prefix'), 3, /"prefix" has no value/],
    [permission('type: read, prefix: ~'), 3, /"prefix" has no value/],
    [permission('type: read, prefix: !!str '), 3, /"prefix" has no value/],
    [permission('type: read, prefix: !!null NULL'), 3, /"prefix" has no value/],
    [permission('"type": "read", "prefix": null'), 3, /"prefix" has no value/],
    [permission('"type": "read", "from": "a", "to": null'), 3, /"to" has no value/],
    [permission('type: read, prefix: !!binary ""'), 3, /base64/],
    [permission('type: read, key: ""'), 3, /is empty/],
    [permission('type: read, key: *a'), 3, /alias without an anchor/],
    [permission('type: read, key: a, prefix: true'), 3, /exactly one/],
    [permission('type: read, key: a, to: b'), 3, /requires the field "from"/],
    [permission('type: read, from: b, to: b'), 3, /must sort after/],
    [permission('type: all, key: a'), 3, /must be read, write or readwrite/],
    [permission('key: a'), 3, /needs a type/],
    [user('roles: [r]'), 3, /role "r" is not defined/],
    [user('tenant: s'), 3, /tenant "s" is not defined/],
    [user('tenant: t, roles: [root]'), 3, /both a tenant and roles/],
    [user('read-only: true'), 3, /requires the field "tenant"/],
    [user('password: hunter2'), 3, /^(?!.*hunter2).*password-file, password-env/],
    [user('password:hunter2'), 3, /^(?!.*hunter2).*unknown field/],
    [user('password-env: !vault x'), 3, /unsupported YAML tag/],
    [user('password-env: A, password-file: b'), 3, /cannot be combined/],
    [Buffer.from(SAMPLE, 'latin1'), 3, /not valid UTF-8/],
    ['['.repeat(20_000), 1, /invalid YAML/],
    [Buffer.alloc(4 * 2 ** 20 + 1), undefined, /larger than 4 MiB/],
  ])
    await assert.rejects(read(content), { line, message });
});

test('a password comes from a variable, or from a file beside the access file', async (t) => {
  const folder = temporaryFolder(t, 'access');
  const passwordOf = async (field, content = '') => {
    writeFileSync(join(folder, 'p'), content);
    const file = parseAccessFile(`users: {u: {${field}}}`);
    const surroundings = { environment: { U_PASSWORD: 'x' } };
    return (await readPasswords(file, join(folder, 'access.yaml'), surroundings)).get('u');
  };
  assert.equal(await passwordOf('password-env: U_PASSWORD'), 'x');
  assert.equal(await passwordOf('password-file: p', '\ufeff a b \r\n'), ' a b ');
  await assert.rejects(passwordOf('password-env: V_PASSWORD'), /variable V_PASSWORD$/);
  await assert.rejects(passwordOf('password-env: hunter2'), /variable that password-env names$/);
  await assert.rejects(passwordOf('password-file: q'), /no such file/);
  await assert.rejects(passwordOf('password-file: p', '\n'), /is empty/);
  await assert.rejects(passwordOf('password-file: p', 'a\nb'), /more than one line/);
  await assert.rejects(passwordOf('password-file: p', 'é'.repeat(37)), /longer than 72 bytes/);
});

test('NULL is a name, and still an empty list or mapping', () => {
  const file = parseAccessFile('{roles: {NULL: NULL}, users: {Null: {roles: [NULL]}, u: Null}}');
  assert.deepEqual(plan(file), [
    'role add "NULL"',
    'user add "Null" --no-password',
    'user grant-role "Null" "NULL"',
    'user add u --no-password',
  ]);
});

test('a wildcard, a variable or curly quotes are taken literally, with a warning', () => {
  const parsed = (field, text) =>
    parseAccessFile(`roles:\n  r:\n    - type: read\n      ${field}: ${text}`);
  const variables = ['{APP_PREFIX}', '(app)', 'APP'].map((rest) => `$${rest}`);
  for (const [texts, message] of [
    [['/app/*', '/app/*/config'], /has a "\*"/],
    [[...variables, '/{{ app }}/', '/%APP%/', '/%DB_NAME%/'], /has a variable/],
    [['“/app/”', '‘/app/’', '„/app/', '/app/”'], /has curly quotes/],
    [['/app/', '/a%C3%A9', '/5$', '/it’s/', '/{a}/'], undefined],
  ]) {
    for (const text of texts) {
      for (const field of ['key', 'prefix', 'from']) {
        const { roles, warnings } = parsed(field, text);
        assert.equal(roles.get('r')[0].key, Buffer.from(text).toString('latin1'));
        assert.deepEqual(
          warnings.map(({ line }) => line),
          message ? [4] : [],
          text,
        );
        if (message) assert.match(warnings[0].message, message);
      }
    }
  }
  assert.deepEqual(parsed('prefix', `{base64: ${btoa('/app/*')}}`).warnings, []);
  const names = parseAccessFile('users:\n  “alice”:\n  "*.example.com":\n  $USER:');
  assert.deepEqual(
    names.warnings.map(({ line }) => line),
    [2, 4],
  );
  const aliased = parseAccessFile('roles:\n  r: &all [{type: read, key: a*}]\n  s: *all');
  assert.equal(aliased.warnings.length, 1);
});

test('the advice for a user without a password suits root and administrators', async () => {
  const authenticate = () => Promise.reject(new EtcdError(Errors.noPasswordUser));
  const users = new Map(Object.entries({ root: ['root'], ci: ['root'], u: [] }));
  const state = { cluster: clusterAccessOf(new Map(), users), file: parseAccessFile('users: {}') };
  for (const [name, advice] of [
    ['u', /user delete" and apply the file again$/],
    ['ci', /again as another user with the root role$/],
    ['root', /add one; remove its password field/],
  ]) {
    const passwords = new Map([[name, 'x']]);
    const check = findNewPasswords({ rpc: { auth: { authenticate } } }, state, passwords);
    await assert.rejects(check, advice);
  }
});
