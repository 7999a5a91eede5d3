// Writes what a release stores about restores, forced starts, the ages of revisions and revoked
// certificates. safeguards.test.ts uses each.

import { cpSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { until } from '../harness/eventually.js';
import { keysOf, READER } from '../harness/stored-data.js';
import { socketMembers } from './operations-fixture.js';
import { RETENTION_FLAG, restoreArgs } from './safeguards-fixture.js';

const REVISION_AGE_MS = 2 * 3_600_000;

export async function recordSafeguards(recording) {
  recordRevocations(recording);
  return {
    restored: await recordRestore(recording),
    forced: await recordForcedStart(recording),
    retention: await recordRetention(recording),
  };
}

/** A recovered directory that has not started yet. */
export async function recordRecovery(recording) {
  await saveSnapshot(recording, 'source');
  const output = recording.etcdutl(
    'recover',
    recording.path('source.db'),
    `--data-dir=${recording.path('m1')}`,
    '--name=m1',
    '--initial-advertise-peer-urls=unix://127.0.0.1:1',
  );
  return { revision: Number(/^wrote .* revision (\d+)$/m.exec(output)[1]) };
}

/** Two of three members are restored from same.db and have served. other.db has the same revision. */
async function recordRestore(recording) {
  for (const name of ['same', 'other']) await saveSnapshot(recording, name);
  const options = socketMembers(recording.path('restored')).slice(0, 2);
  for (const each of options) recording.etcdutl(...restoreArgs(recording.path('same.db'), each));
  const members = await Promise.all(
    options.map((each) => recording.startWith(each, join('restored', each.name))),
  );
  members[0].run('put written later');
  const keys = keysOf(members[1]);
  recordLoneRestore(recording, members[0]);
  await Promise.all(members.map((member) => member.kill9()));
  return keys;
}

/** A single member that has not started yet, from a snapshot of three. */
function recordLoneRestore(recording, source) {
  const [{ dataDir }] = socketMembers(recording.path('alone'));
  const snapshot = recording.path('three.db');
  source.run(`snapshot save ${snapshot}`);
  recording.etcdutl('snapshot', 'restore', snapshot, `--data-dir=${dataDir}`, '--bump-revision=0');
  rmSync(snapshot);
}

/** The digest in member/origin also covers leases, users and roles. */
async function saveSnapshot(recording, name) {
  const member = await recording.start('snapshot-source');
  const lease = member.run('lease grant 86400').split(' ')[1];
  member.run(
    'put snapshot overwritten',
    `put snapshot ${name} --lease=${lease}`,
    `user add ${READER}`,
    'role add app',
    `snapshot save ${recording.path(`${name}.db`)}`,
  );
  await member.kill9();
  rmSync(member.dataDir, { recursive: true });
}

/** The learner never starts, so only member/forced can prevent its removal by a second forced start. */
async function recordForcedStart(recording) {
  const [options] = socketMembers(recording.path('forced'));
  const alone = { ...options, initialCluster: undefined };
  const member = await recording.startWith(alone, join('forced', options.name));
  await member.stop();
  await member.start(['--force-new-cluster']);
  const added = member.run('member add m2 --learner --peer-urls=unix://127.0.0.1:2');
  await member.stop();
  return { learnerId: /^Member +(\w+) added/.exec(added)[1] };
}

/** The saved ages are raised by two hours, so that no test reaches them by waiting. */
async function recordRetention(recording) {
  const member = await recording.start('retention');
  member.run('put key first', 'put key second');
  const { revision } = JSON.parse(member.run('get key -w=json')).header;
  await member.stop();
  const url = pathToFileURL(join(recording.root, 'dist/src/server/reclaim/revision-ages.js'));
  const script = `const { prototype } = (await import('${url}')).RevisionAges;
    const { list } = prototype;
    prototype.list = function (...args) {
      return list.apply(this, args).map((age) => ({ ...age, ageMs: age.ageMs + ${REVISION_AGE_MS} }));
    };`;
  const aged = await recording.startAfter(script, 'retention', RETENTION_FLAG);
  const path = join(aged.dataDir, 'member', 'retention');
  await until(() => statSync(path, { throwIfNoEntry: false })?.size > 0);
  aged.run('put key third');
  await aged.stop();
  return { revision };
}

/** The client bob and the member m2 are revoked. Only pki/issued lists the first certificate of alice. */
function recordRevocations(recording) {
  const certs = (...args) => recording.certs(...args);
  certs('init', 'm1=127.0.0.1', 'm2=127.0.0.1', '--days=36000', '--ca-days=36500');
  for (const name of ['alice', 'bob']) certs('add-client', name, '--days=36000');
  cpSync(recording.path('pki/clients/alice'), recording.path('first-alice'), { recursive: true });
  certs('renew', 'alice');
  certs('revoke', 'bob', 'm2');
}
