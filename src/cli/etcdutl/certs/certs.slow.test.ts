// Lifetimes, records and revocation. The commands run in this process, on a clock that the tests set.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { X509Certificate } from 'node:crypto';
import fs from 'node:fs';
// On Node.js 20, `toLegacyObject` breaks this module for later tests if it is not loaded yet.
import 'node:tls';
import {
  CA,
  inDays,
  issue,
  keyPemOf,
  party,
  pemOf,
} from '../../../../test/doubles/certificate-builder.js';
import { temporaryFolder } from '../../../../test/harness/folders.js';
import { parseRevocationList, parseRevocationListHeader } from '../../../wire/x509/x509.js';
import { isRevokedIn } from './crl-files.js';
import { Ledger } from './ledger.js';
import { CERTS } from './rows.js';

async function setUp(t, given = {}) {
  const dir = temporaryFolder(t, 'pki');
  let nowMs = Date.now();
  t.mock.method(Date, 'now', () => nowMs);
  const run = async (line, values = {}) => {
    const [name, ...operands] = line.split(' ');
    const command = CERTS.commands.find((one) => one.name === name);
    const all = { dir, days: 365, 'ca-days': 3650, 'min-days': 0, 'write-out': 'json', ...values };
    const get = (flag) => all[flag];
    const flags = { text: get, integer: get, boolean: get, isGiven: (flag) => flag in values };
    const lines = [];
    const out = { line: (text) => lines.push(text) };
    await (await command.load())({ command, operands, flags, out, errors: out }).catch((error) =>
      out.line(`Error: ${error.message}`),
    );
    return lines.join('\n');
  };
  const read = (name) => new X509Certificate(fs.readFileSync(`${dir}/${name}.crt`));
  await run('init m1=10.0.0.1', given);
  return {
    ...{ dir, run, read },
    wait: (days) => {
      nowMs += days * 86_400_000;
    },
    daysLeft: (name) => Math.round((Date.parse(read(name).validTo) - nowMs) / 86_400_000),
    remove: (name) => fs.rmSync(`${dir}/${name}`, { recursive: true }),
    isRevoked: (leaf, ca = 'ca.crt', member = 'm1') =>
      isRevokedIn(`${dir}/members/${member}`, ca, [leaf]),
  };
}

const ROOT = 'clients/root/client';

test('renewals keep the lifetime that was last asked for', async (t) => {
  const { run, wait, daysLeft } = await setUp(t, { days: 2, 'ca-days': 20 });
  for (const [flags, expected] of [
    [{}, [2, 17]],
    [{ ca: true }, [2, 20]],
    [{ days: 30 }, [17, 17]],
    [{ ca: true, 'ca-days': 90 }, [30, 90]],
    [{ ca: true }, [30, 90]],
  ]) {
    wait(3);
    await run('renew', flags);
    assert.deepEqual([ROOT, 'ca/ca'].map(daysLeft), expected);
  }
});

for (const [days, renewedAfter] of [
  [2, 0],
  [1000, 0],
  [365, 200.5],
  [365, 400],
]) {
  test(`without records, ${days} days stay after a renewal on day ${renewedAfter}`, async (t) => {
    const { run, wait, daysLeft, remove } = await setUp(t, { days });
    wait(renewedAfter);
    await run('renew');
    remove('issued');
    wait(1);
    await run('renew');
    assert.equal(daysLeft(ROOT), days);
  });
}

test('a revocation covers renewed, replaced and deleted certificates, and no later one', async (t) => {
  const { run, read, remove, isRevoked } = await setUp(t);
  const copies = [];
  for (const line of ['add-client zoë', 'renew', 'add-client zoë']) {
    await run(line);
    copies.push(read('clients/zoë/client'));
    if (copies.length > 1) remove('clients/zoë');
  }
  assert.match(await run('revoke'), /a name is required/);
  assert.match(await run('revoke root zoe'), /no certificate of "zoe"/);
  assert.match(await run('revoke zoë'), /^(Revoked .* of zoë\n){3}To apply it/);
  await run('add-client zoë');
  await run('add-member m2=10.0.0.2');
  const all = [...copies, read(ROOT), read('clients/zoë/client')];
  assert.deepEqual(
    all.map((one) => isRevoked(one, 'ca.crt', 'm2')),
    [true, true, true, false, false],
  );
});

test('a revoked member is listed, and never renewed', async (t) => {
  const { dir, run, read, remove, isRevoked } = await setUp(t);
  await run('add-client m1');
  assert.match(await run('revoke m1'), /write clients.m1 or members.m1/);
  await run('revoke members/m1');
  assert.match(await run('renew m1'), /^Error: .* is revoked/);
  assert.match(await run('list'), /"revoked".*\]$/);
  assert.match(await run('list', { dir: `${dir}/members/m1` }), /2 of 4 certificates need/);
  // The records alone are enough, as after a crash, and so are the CRLs.
  for (const lost of [['ca/ca.crl', 'ca/peer-ca.crl'], ['issued']]) {
    lost.forEach(remove);
    assert.match(await run('renew'), /Skipped .*members.m1/);
    await run('revoke root');
    assert.ok(
      isRevoked(read('members/m1/server')) && isRevoked(read('members/m1/peer'), 'peer-ca.crt'),
    );
  }
  assert.ok(!isRevoked(read('clients/m1/client')));
});

test('without records, the warning stays and its advice revokes an old copy', async (t) => {
  const { dir, run, read, remove, isRevoked } = await setUp(t);
  fs.cpSync(`${dir}/clients/root`, `${dir}/copy`, { recursive: true });
  await run('renew');
  remove('issued');
  const copies = [read('copy/client'), read(ROOT)];
  await run('renew', { ca: true });
  const [, path] = /Warning: .* Put a copy of it in (\S+)/.exec(await run('revoke root'));
  assert.deepEqual(
    copies.map((one) => isRevoked(one)),
    [false, true],
  );
  fs.renameSync(`${dir}/copy`, path);
  await run('revoke root');
  assert.ok(isRevoked(copies[0]));
  await run('add-client new');
  assert.match(await run('revoke new'), /Warning/);
});

test('a foreign or missing file is not revoked, and a gap concerns only its own name', async (t) => {
  const { dir, run, read, remove } = await setUp(t);
  await run('add-client a');
  remove(`issued/${read(ROOT).serialNumber.toLowerCase()}.json`);
  await run('renew root');
  await run('init', { dir: `${dir}/other` });
  fs.renameSync(`${dir}/other/clients/root`, `${dir}/clients/foreign`);
  remove('members/m1/peer.crt');
  assert.match(await run('revoke root'), /^(Revoked.*\n){2}Warning/);
  assert.doesNotMatch(await run('revoke a'), /Warning/);
  assert.equal(parseRevocationList(fs.readFileSync(`${dir}/ca/peer-ca.crl`)).size, 0);
});

test('a revocation includes one that another command records meanwhile', async (t) => {
  const { dir, run, read, isRevoked } = await setUp(t);
  const [ledger, { renameSync }] = [new Ledger(dir), fs];
  t.mock.method(fs, 'renameSync', (from, to) => {
    if (to.endsWith('peer-ca.crl'))
      ledger.store({ ...ledger.recordOf(read(ROOT), 'client'), revokedSeconds: 1 });
    renameSync(from, to);
  });
  await run('revoke m1');
  assert.ok(isRevoked(read(ROOT)));
});

test('a damaged record is named, and deleting it helps', async (t) => {
  const { dir, run, read, remove, isRevoked } = await setUp(t);
  const record = `issued/${read(ROOT).serialNumber.toLowerCase()}.json`;
  const good = JSON.parse(fs.readFileSync(`${dir}/${record}`));
  const changes = [{ serial: '01' }, { role: 'x' }, { days: 0 }, { days: '2' }, { name: 1 }];
  fs.writeFileSync(`${dir}/members/m1/peer.crt`, '');
  for (const [file, text] of [
    ...changes.map((change) => [record, JSON.stringify({ ...good, ...change })]),
    [record, '{'],
  ]) {
    fs.writeFileSync(`${dir}/${file}`, text);
    assert.match(await run('revoke root'), new RegExp(`Error: .*${file} is not .*delete it`));
    remove(file);
    assert.match(
      await run('revoke root'),
      /^Warning: .*peer.crt.*\nRevoked.*\nWarning: the records/,
    );
    assert.ok(isRevoked(read(ROOT)));
  }
});

test('the list shows the chain in use, a wrong key and a shared CA', async (t) => {
  const { dir, run } = await setUp(t);
  const [root, unused, middle, holder] = ['root', 'unused', 'middle', 'leaf'].map((name) =>
    party(name),
  );
  const until = (days, subject, issuer = subject) =>
    issue(subject, issuer, { extensions: [CA], notAfter: inDays(days) });
  const own = `${dir}/members/m1`;
  fs.writeFileSync(`${own}/ca.crt`, pemOf([until(900, unused), until(9, root)]));
  fs.appendFileSync(`${own}/peer-ca.crt`, pemOf([until(-1, unused)]));
  fs.writeFileSync(`${own}/server.crt`, pemOf([until(90, holder, middle), until(5, middle, root)]));
  for (const name of ['server', 'peer']) fs.writeFileSync(`${own}/${name}.key`, keyPemOf(holder));
  const [json, warning] = (await run('list', { dir: own })).split('\n');
  assert.deepEqual(
    JSON.parse(json).map(({ daysLeft, status }) => `${daysLeft} ${status}`),
    ['9 ok', '3650 ok', '5 ok', `365 does not match the key ${own}/peer.key`],
  );
  assert.match(warning, /any client could act as a peer/);
});

test('a certificate or CRL of another CA is reported', async (t) => {
  const { dir, run } = await setUp(t);
  const next = { dir: `${dir}/next` };
  await run('init', next);
  fs.cpSync(`${next.dir}/clients`, `${dir}/clients`, { recursive: true });
  assert.match(await run('revoke root'), /Error: .*client.crt is from another CA and stays valid/);
  assert.match(await run('renew'), /after a CA rotation, set --dir/);
  assert.doesNotMatch(await run('list'), /Warning/);
  await run('revoke root', next);
  fs.cpSync(`${next.dir}/ca/ca.crl`, `${dir}/members/m1/ca.crl`);
  assert.match(await run('list'), /Warning: .*m1.ca.crl is from no CA/);
});

test('a revocation takes a path, and later additions respect it', async (t) => {
  const { dir, run, read, remove, isRevoked } = await setUp(t);
  assert.match(await run(`revoke ${dir}/clients/root/`), /^Revoked/);
  assert.match(await run('add-client root'), /already exists; it is revoked/);
  remove('ca/ca.crl');
  await run('add-member m2=10.0.0.2');
  assert.ok(isRevoked(read(ROOT), 'ca.crt', 'm2'));
});

test('the list does not pass a directory whose certificate has another name', async (t) => {
  const { dir, run, remove } = await setUp(t);
  fs.renameSync(`${dir}/${ROOT}.crt`, `${dir}/clients/root/tls.crt`);
  remove(`${ROOT}.key`);
  const flags = { dir: `${dir}/clients/root` };
  assert.doesNotMatch(await run('list', flags), /Error/);
  assert.match(await run('list', { ...flags, 'min-days': 400 }), /tls.crt.*expires soon/);
});

test('a revocation covers every name, and none if one is unknown', async (t) => {
  const { run, read, isRevoked } = await setUp(t);
  await run('add-client a b c');
  const revoked = () => [...'abc'].map((name) => isRevoked(read(`clients/${name}/client`)));
  assert.match(await run('revoke a typo'), /no certificate of "typo"/);
  assert.deepEqual(revoked(), [false, false, false]);
  await run('revoke a b');
  assert.deepEqual(revoked(), [true, true, false]);
});

test('every command restores the CRLs without revoking a replaced key, and their numbers rise', async (t) => {
  const { dir, run, read, remove, isRevoked } = await setUp(t);
  const paths = ['ca', 'members/m1'].map((folder) => `${dir}/${folder}/ca.crl`);
  const numbers = () =>
    paths.map((path) => parseRevocationListHeader(fs.readFileSync(path)).number);
  const old = read('members/m1/server');
  await run('revoke m1');
  remove('members/m1');
  await run('add-member m1=10.0.0.1');
  const first = fs.readFileSync(paths[0]);
  for (const [line, flags, number] of [
    ['renew', {}, 1n],
    ['add-client a', {}, 1n],
    ['revoke a', {}, 2n],
    ['renew', { ca: true }, 4n],
    ['add-member m2=10.0.0.2', {}, 4n],
  ]) {
    for (const path of paths) fs.writeFileSync(path, 'damaged');
    assert.match(await run('list'), /ca.crl is not a valid CRL; run "etcdutl certs renew".*Error/s);
    assert.match(await run(line, flags), /^Warning: .*ca.crl was damaged/);
    assert.deepEqual(numbers(), [number, number]);
    assert.ok(isRevoked(old) && !isRevoked(read('members/m1/server')));
    assert.doesNotMatch(await run('list'), /Warning|Error/);
  }
  fs.writeFileSync(paths[1], first);
  assert.match(await run('list'), /m1.ca.crl lacks a recorded revocation/);
  await run('renew');
  assert.deepEqual(numbers(), [4n, 4n]);
  remove('issued');
  await run('revoke root');
  assert.deepEqual(numbers(), [5n, 5n]);
});

test('a damaged CRL without a record stays, and stops a renewal', async (t) => {
  const { dir, run, remove } = await setUp(t);
  fs.writeFileSync(`${dir}/ca/ca.crl`, 'damaged');
  assert.match(await run('renew'), /^Warning: .*or delete it\nError: .*nothing was renewed/);
  assert.equal(`${fs.readFileSync(`${dir}/ca/ca.crl`)}`, 'damaged');
  remove('ca/ca.crl');
  assert.match(await run('renew'), /^Renewed/);
});
