// Release 0.7.0 cannot decompress. Its real programs refuse such an archive and leave it as it is.

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { untilArchived } from '../harness/backup-archive.js';
import { imageOf, newMember } from '../harness/built-server.js';
import { startCluster } from '../harness/cluster-processes.js';
import { eventually, until } from '../harness/eventually.js';
import { temporaryFolder } from '../harness/folders.js';
import { ROOT } from '../harness/oracles.js';
import { checkoutOf } from '../harness/release-checkout.js';
import { requireTool } from '../harness/required-tools.js';
import { etcdctl } from '../harness/stored-data.js';

const OLD = checkoutOf('398535d3');
const skip = requireTool('the git history', OLD !== undefined);
const REFUSAL = /timelines\/v2-\S+ has archive format 2; upgrade etcd-ts/;
const EXPIRING = ['--backup-snapshot-interval=1s', '--backup-retention=1s'];

function siteOf(t) {
  const cwd = temporaryFolder(t, 'compressed');
  const path = join(cwd, 'archive');
  const url = pathToFileURL(path).href;
  const run = (root, line) => {
    const [program, ...args] = line.replace('URL', url).split(' ');
    const options = { cwd, encoding: 'utf8' };
    const { status, stdout, stderr } = spawnSync(join(root, 'bin', program), args, options);
    return { status, text: stdout + stderr };
  };
  const restart = async (member, root, ...flags) => {
    if (member.isRunning) await member.stop();
    member.useBinary(join(root, 'bin', 'etcd'));
    await member.start([`--backup-url=${url}`, ...flags]);
  };
  const versions = () =>
    readdirSync(join(path, 'timelines'))
      .map((id) => id.slice(0, 2))
      .join();
  return { cwd, path, url, run, restart, versions };
}

async function write(member, url) {
  const { revision } = JSON.parse(etcdctl(member, 'put', 'k', 'v', '-w=json')).header;
  await untilArchived(url, revision);
  return new RegExp(`^restored revision ${revision} `, 'm');
}

for (const form of ['compressed', 'mixed']) {
  test(`0.7.0 refuses a ${form} archive, and both ways back work`, { skip }, async (t) => {
    const { cwd, path, url, run, restart, versions } = siteOf(t);
    const member = newMember(t);
    if (form === 'mixed') {
      await restart(member, OLD);
      await write(member, url);
    }
    await restart(member, ROOT, '--backup-compress');
    const latest = await write(member, url);
    await member.stop();
    assert.equal(versions(), form === 'mixed' ? 'v1,v2' : 'v2');
    const image = imageOf(path);

    await restart(member, OLD, ...EXPIRING);
    etcdctl(member, 'put', 'k', 'not archived');
    await member.untilLogged(REFUSAL, 60_000);
    const endpoints = `--endpoints=${member.clientUrl}`;
    const identity = '--name=a --initial-advertise-peer-urls=http://127.0.0.1:1';
    for (const line of [
      'etcdutl backup list URL',
      'etcdutl backup verify URL',
      'etcdutl backup release URL --timeline=1',
      'etcdutl backup restore URL --data-dir=out',
      'etcdutl backup restore URL --data-dir=out --timeline=1 --revision=2',
      'etcdutl recover URL',
      `etcdutl recover URL --data-dir=out ${identity}`,
      `etcdctl rollback k --revision=2 --from-backup=URL --yes ${endpoints}`,
    ]) {
      const { status, text } = run(OLD, line);
      assert.match(text, REFUSAL, line);
      assert.notEqual(status, 0, line);
    }
    assert.match(run(OLD, `etcdctl doctor ${endpoints}`).text, /has failed to back up/);
    await member.stop();
    assert.match(run(OLD, `etcdctl doctor --backup-url=URL -w=json ${endpoints}`).text, REFUSAL);
    assert.equal(existsSync(join(cwd, 'out', 'member')), false);
    assert.equal(imageOf(path), image);
    assert.match(run(ROOT, 'etcdutl backup restore URL --data-dir=new').text, latest);
    assert.equal(run(ROOT, `etcdutl recover URL --data-dir=recovered ${identity}`).status, 0);

    await restart(member, ROOT, ...EXPIRING);
    await until(() => versions() === 'v1');
    for (const suffix of ['', '-other']) {
      await restart(member, OLD, `--backup-url=${url}${suffix}`);
      const expected = await write(member, url + suffix);
      assert.match(
        run(OLD, `etcdutl backup restore URL${suffix} --data-dir=out${suffix}`).text,
        expected,
      );
    }
  });
}

test('a compressing follower uploads in place of a leader of 0.7.0', { skip }, async (t) => {
  const { url, run, restart, versions } = siteOf(t);
  const binaries = [OLD, ROOT].map((root) => join(root, 'bin', 'etcd'));
  const { members } = await startCluster(t, { binaries });
  const [old, current] = members;
  const elect = (member) => {
    const id = /"MemberID" : (\d+)/.exec(etcdctl(member, 'get', 'k', '-w=fields'))[1];
    const endpoints = `--endpoints=${members.map(({ clientUrl }) => clientUrl)}`;
    const { status, text } = run(
      ROOT,
      `etcdctl move-leader ${BigInt(id).toString(16)} ${endpoints}`,
    );
    assert.equal(status, 0, text);
  };
  await restart(old, OLD, ...EXPIRING);
  elect(old);
  await write(old, url);
  await restart(current, ROOT, '--backup-compress');
  elect(current);
  await old.untilLogged(REFUSAL, 60_000);
  elect(old);
  const latest = await write(old, url);
  assert.equal(versions(), 'v1,v2');
  await eventually(() =>
    assert.match(run(ROOT, 'etcdutl backup list URL').text, /continued by timeline 2/),
  );
  assert.match(run(ROOT, 'etcdutl backup restore URL --data-dir=out').text, latest);
});
