// Writes the stored data of the features that Go etcd lacks. features.test.ts uses each of them.

import { randomBytes } from 'node:crypto';
import { rmSync, writeFileSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import {
  keysOf,
  MIGRATED_PREFIXES,
  ROOT_USER,
  TENANT_USERS,
  tenantsOf,
} from '../harness/stored-data.js';
import { until } from '../harness/eventually.js';

export async function recordFeatures(recording) {
  writeFileSync(recording.path('backup.key'), randomBytes(32).toString('hex'));
  return {
    tenants: await recordTenants(recording),
    archives: {
      plain: await recordTwoTimelines(recording, 'plain'),
      encrypted: await recordTimeline(recording, 'encrypted', 1, [
        `--backup-key-file=${recording.path('backup.key')}`,
      ]),
    },
    exported: await recordExport(recording),
    migration: await recordMigration(recording),
  };
}

async function recordTenants(recording) {
  const member = await recording.start('tenants', '--auth-scram', '--snapshot-count=15');
  const [admin, alice, bob] = [ROOT_USER, ...TENANT_USERS].map((user) => `--user=${user}`);
  member.run(
    ...[ROOT_USER, ...TENANT_USERS].map((user) => `user add ${user}`),
    'auth enable',
    `${admin} tenant add shop --max-bytes=1MiB --max-keys=3 --max-rps=1000`,
    `${admin} tenant add blog`,
    `${admin} tenant add-user shop alice`,
    `${admin} tenant add-user blog bob`,
  );
  const lease = member.run(`${alice} lease grant 86400`).split(' ')[1];
  member.run(
    `${alice} put color red`,
    `${alice} put session open --lease=${lease}`,
    `${alice} incr visits 41`,
    `${bob} put color blue`,
  );
  return { lease, contents: tenantsOf(member) };
}

/** The cluster is restored to its first recorded point, and continues at the same URL. */
async function recordTwoTimelines(recording, name) {
  const first = await recordTimeline(recording, name, 1, []);
  const dataDir = recording.path(`${name}-member`);
  rmSync(dataDir, { recursive: true });
  const { peerUrl } = recording.members.at(-1);
  recording.etcdutl(
    ...['backup', 'restore', urlOf(recording, name), `--revision=${first[0].revision}`],
    ...[`--data-dir=${dataDir}`, '--bump-revision=1000', '--mark-compacted', '--name=m1'],
    ...[`--initial-cluster=m1=${peerUrl}`, `--initial-advertise-peer-urls=${peerUrl}`],
  );
  return [...first, ...(await recordTimeline(recording, name, 2, []))];
}

/** Returns two points: one before the last base snapshot, and the end, which is after it. */
async function recordTimeline(recording, name, timeline, keyFlags) {
  const url = urlOf(recording, name);
  const flags = [`--backup-url=${url}`, '--backup-snapshot-interval=3s', ...keyFlags];
  const member = await recording.start(`${name}-member`, ...flags);
  const nextBase = (from) => member.untilLogged(/uploaded base snapshot/, 60_000, from);
  const point = () => {
    const { revision } = JSON.parse(member.run('get any -w=json')).header;
    return { timeline, revision, time: new Date().toISOString(), keys: keysOf(member) };
  };
  await nextBase(0);
  const lease = member.run('lease grant 86400').split(' ')[1];
  member.run(
    `put app/timeline ${timeline}`,
    `put 配置 leased --lease=${lease}`,
    'put deleted soon',
  );
  const early = point();
  const logged = member.logBytes;
  member.run('del deleted');
  await nextBase(logged);
  await member.stop();
  await member.start(['--backup-snapshot-interval=6h']);
  member.run('incr visits 5', 'put app/last written');
  const last = point();
  await until(() =>
    recording.etcdutl('backup', 'list', url).includes(`to revision ${last.revision} `),
  );
  await member.stop();
  rmSync(member.logPath);
  return [early, last];
}

function urlOf(recording, name) {
  return pathToFileURL(recording.path(name)).href;
}

async function recordExport(recording) {
  const member = await recording.start('exported');
  const lease = member.run('lease grant 86400').split(' ')[1];
  member.run(
    `put leased/a 配置 --lease=${lease}`,
    `put leased/b "\\ --lease=${lease}`,
    'put empty ',
  );
  const binary = Buffer.of(0xff, 0, 0xfe).toString('base64');
  const body = JSON.stringify({ key: binary, value: binary });
  await fetch(`${member.clientUrl}/v3/kv/put`, { method: 'POST', body });
  member.run(`export ${recording.path('export.jsonl')}`);
  const { kvs } = JSON.parse(keysOf(member));
  await member.kill9();
  rmSync(member.dataDir, { recursive: true });
  return kvs.map(({ key, value = '' }) => [key, value]);
}

/** Another client writes to the destination between two runs, so the state has its `runs/` keys. */
async function recordMigration(recording) {
  const source = await recording.start('source');
  const destination = await recording.start('destination');
  const migrate = `migrate ${destination.clientUrl} ${MIGRATED_PREFIXES.join(' ')} --once`;
  source.run('put app/a 1', 'put app/b 2', 'put other 0', 'put app/c 3', migrate);
  destination.run('put copy/foreign kept');
  source.run('del app/c', 'put app/d 4', migrate);
  return { revision: JSON.parse(source.run('get any -w=json')).header.revision };
}
