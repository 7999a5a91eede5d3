// `etcdutl check`, `salvage` and `accept-damage` on chosen damage, and salvage on SALVAGES seeded ones.

import assert from 'node:assert/strict';
import { cpSync, existsSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { newHost } from '../../../src/cli/etcdutl/database-file.js';
import { DiskError } from '../../../src/host/host.js';
import { createPrng } from '../../../src/host/prng.js';
import { surveyDirectory } from '../../../src/restore/salvage/directory-survey.js';
import { salvage } from '../../../src/restore/salvage/salvage.js';
import { writePlan } from '../../../src/server/examination/replacement-plan.js';
import { FLAG_BRANCH } from '../../../src/storage/bolt/page.js';
import { dataDirPaths, snapDbName } from '../../../src/storage/datadir.js';
import { imageOf, newMember, OUR_ETCD } from '../../harness/built-server.js';
import {
  copyOf,
  databasePath,
  editDatabase,
  editFile,
  replay,
  segmentPaths,
  walDir,
} from '../../harness/disks/data-directory.js';
import { GO_ETCD, GO_ETCDUTL, skip } from '../../harness/go-etcd.js';
import { countFrom, SEED } from '../../harness/run-settings.js';
import { damageDirectory } from './seeded-damage.js';
import { call, makeSpecimen, reset, served } from './specimens.js';
import { assertReportCovers, contentOf, ETCDUTL, run, runSalvage } from './true-loss.js';

const PAGE = 4096;
const flipBit = (bytes, at) => bytes.fill(bytes[at] ^ 1, at, at + 1);
const garble = (bytes, at) => bytes.fill('#', at, at + 3);
const zeroPage = (bytes, at) => bytes.fill(0, at - (at % PAGE), at - (at % PAGE) + PAGE);

/** Damages every copy of `text`, also those in free pages. */
function damageText(paths, text, damage) {
  let count = 0;
  for (const path of [paths].flat()) {
    editFile(path, (bytes) => {
      for (let at = bytes.indexOf(text); at >= 0; at = bytes.indexOf(text, at + 1), count++)
        damage(bytes, at);
    });
  }
  assert.ok(count > 0, `${text} is not stored`);
}

function removeStamps(dataDir) {
  editFile(databasePath(dataDir), (bytes) => bytes.fill(0, 80, PAGE).fill(0, PAGE + 80, 2 * PAGE));
}

/** Salvages a damaged copy in this process, and checks the report against the true loss. */
async function salvageCopy(t, specimen, damage, wrap = (file) => file) {
  const dataDir = copyOf(t, specimen.dataDir);
  const description = damage(dataDir, databasePath(dataDir));
  const [host, path] = [newHost(), `${dataDir}.db`];
  const paths = dataDirPaths({ dataDir, walDir: '' });
  const file = host.disk.stat(paths.dbPath) && host.disk.open(paths.dbPath, { mode: 'read' });
  writeFileSync(path, '');
  let report = {};
  try {
    const survey = surveyDirectory({
      host,
      paths,
      database: wrap(file),
      progress: () => undefined,
    });
    report = await salvage(survey, { path, allowsAuthOff: true });
    const content = await contentOf(path);
    return {
      ...report,
      path,
      content,
      differing: assertReportCovers(report, content, specimen.truth),
    };
  } catch (cause) {
    throw new Error(`${description}: ${JSON.stringify({ ...report, keys: undefined })}`, { cause });
  } finally {
    file?.close();
  }
}

async function startRestored(t, path, [binary, etcdutl]) {
  const member = newMember(t, { binary });
  await member.choosePorts();
  const { code, stderr } = await run(
    ...[etcdutl, 'snapshot', 'restore', path, `--data-dir=${member.dataDir}`, '--name=m1'],
    ...[
      '--bump-revision=0',
      `--initial-cluster=m1=${member.peerUrl}`,
      `--initial-advertise-peer-urls=${member.peerUrl}`,
    ],
  );
  assert.equal(code, 0, stderr);
  await member.start();
  return member;
}

const OURS = [OUR_ETCD, ETCDUTL];
const GO = [GO_ETCD, GO_ETCDUTL];

async function withPurgedLog(t) {
  const specimen = await makeSpecimen(t, { isPurged: true, compactRevision: 30 });
  const salvaged = (...args) => salvageCopy(t, specimen, ...args);

  await t.test('an intact directory has no damage', async () => {
    const { result, damage } = await salvaged(() => undefined);
    assert.deepEqual([result, damage], ['complete', []]);
  });

  await t.test('a flipped bit is corrected by its checksum', async () => {
    const { result, repairs } = await salvaged((_, db) => damageText(db, '<60>', flipBit));
    assert.equal(result, 'complete');
    assert.match(repairs.join(), /corrected a flipped bit/);
  });

  await t.test('either meta page is enough', async () => {
    for (const at of [0, PAGE]) {
      const { result } = await salvaged((_, db) => editFile(db, (bytes) => zeroPage(bytes, at)));
      assert.equal(result, 'complete');
    }
  });

  await t.test('without meta pages, the root is searched for', async () => {
    const report = await salvaged((_, db) => editFile(db, (bytes) => bytes.fill(0, 0, 2 * PAGE)));
    assert.deepEqual([report.result, report.differing], ['incomplete', []]);
  });

  await t.test('the leaves below a lost branch are found', async () => {
    const zeroBranches = (bytes) => {
      for (let at = 0; at < bytes.length; at += PAGE)
        if (bytes.readUInt16LE(at + 8) === FLAG_BRANCH) zeroPage(bytes, at);
    };
    const { doubts, content } = await salvaged((_, db) => editFile(db, zeroBranches));
    assert.match(doubts.join(), /unreferenced pages/);
    for (const [key, { value }] of specimen.truth.keys)
      assert.equal(content.keys.get(key)?.value, value);
  });

  await t.test('the WAL and the database fill the holes of each other', async () => {
    const { result, repairs, damage } = await salvaged((dataDir, db) => {
      damageText(db, '<220>', zeroPage);
      for (const text of ['<180>', '<260>']) damageText(segmentPaths(dataDir), text, garble);
    });
    assert.deepEqual([result, damage.length], ['complete', 3]);
    assert.match(repairs.join(), /rebuilt revisions/);
  });

  await t.test('a sector that cannot be read is a hole', async () => {
    const bytes = readFileSync(databasePath(specimen.dataDir));
    const failing = (file) => ({
      sizeBytes: () => file.sizeBytes(),
      readAt(target, at) {
        if (!bytes.subarray(at, at + target.length).includes('<220>'))
          return file.readAt(target, at);
        throw new DiskError('EIO', 'read', file.path);
      },
    });
    const { result, damage } = await salvaged(() => undefined, failing);
    assert.equal(result, 'complete');
    assert.match(damage[0].problem, /EIO/);
  });

  await t.test('a lost page is reported, and both servers run on the rest', { skip }, async (t) => {
    const report = await salvaged((_, db) => damageText(db, '<60>', garble));
    assert.ok(report.differing.includes('once-60') && !report.content.keys.has('once-60'));
    assert.ok(report.keys.some(({ key, risk }) => key === 'once-60' && risk === 'missing'));
    const [{ from, to }, ...more] = report.missingRevisions;
    assert.ok(to - from < 20 && more.length === 0 && report.staleRevision === to);
    const members = await Promise.all(
      [OURS, GO].map((each) => startRestored(t, report.path, each)),
    );
    const [ours, go] = await Promise.all(members.map(served));
    assert.deepEqual(ours, go);
    assert.equal(ours.kvs.length, report.keyCount);
    // The WAL of a restored member starts at entry 1, but not on an empty database.
    const [member] = members;
    await member.stop();
    await member.start();
    await call(member, 'kv/put', { key: 'later', value: 'x' });
    await member.stop();
    rmSync(databasePath(member.dataDir));
    const again = await runSalvage(member.dataDir, `${member.dataDir}.db`, '--allow-auth-off');
    assert.equal(again.report.result, 'incomplete');
  });

  await t.test('a lost entry leaves its deletion undone, and later entries apply', async () => {
    const report = await salvaged((dataDir, db) => {
      cpSync(databasePath(specimen.earlier), db);
      damageText(segmentPaths(dataDir), '<270>', garble);
      damageText(segmentPaths(dataDir), '\x07once-10', garble);
    });
    assert.equal(report.missingEntries[0].from, report.missingEntries[0].to);
    assert.ok(!report.content.keys.has('once-270') && report.content.keys.has('once-280'));
    assert.ok(report.content.keys.has('once-10') && report.differing.includes('once-10'));
  });

  await t.test('without checksums, the WAL corrects the values that it has', async () => {
    const { result, damage, doubts } = await salvaged((dataDir, db) => {
      removeStamps(dataDir);
      damageText(db, '<220>', garble);
    });
    assert.equal(result, 'unverified');
    assert.match(doubts.join(), /no checksums/);
    assert.match(damage[0].problem, /"once-220" differs from the WAL/);
  });

  await t.test('without the checksum file or the WAL, it does not claim success', async () => {
    const report = await salvaged((dataDir, db) => {
      rmSync(dataDirPaths({ dataDir, walDir: '' }).checksumsPath);
      damageText(db, '<60>', garble);
    });
    assert.deepEqual([report.result, report.hasUnlocatedDamage], ['incomplete', true]);
    const { result } = await salvaged((dataDir) => rmSync(walDir(dataDir), { recursive: true }));
    assert.equal(result, 'unverified');
  });

  await t.test('a received snapshot that is not installed yet is used and checked', async () => {
    const receive = (dataDir, db) => {
      const path = join(dataDir, 'member/snap', snapDbName(replay(dataDir).lastIndex));
      renameSync(db, path);
      rmSync(walDir(dataDir), { recursive: true });
      cpSync(specimen.earlier, dataDir, { recursive: true });
      return path;
    };
    const { source, differing } = await salvaged(receive);
    assert.deepEqual([source.endsWith('.snap.db'), differing], [true, []]);
    const { damage } = await salvaged((...args) => damageText(receive(...args), '<280>', garble));
    assert.match(damage[0].file, /snap\.db$/);
  });

  await t.test('the WAL of a member that the database does not list is a doubt', async (t) => {
    const dataDir = copyOf(t, specimen.dataDir);
    await editDatabase(dataDir, (backend) => {
      backend.delete('members', replay(dataDir).nodeId.toString(16));
      backend.put('members', '1', Buffer.from('{"id":1}'));
    });
    const { doubts } = await salvageCopy(t, { ...specimen, dataDir }, () => undefined);
    assert.match(doubts.join(), /may be from another cluster/);
  });

  await t.test('an unfinished repair is named', async (t) => {
    const dataDir = copyOf(t, specimen.dataDir);
    const paths = dataDirPaths({ dataDir, walDir: '' });
    writePlan(newHost().disk, paths, {
      clusterId: '1',
      memberId: '2',
      wasVoter: true,
      donorUrls: [],
    });
    const { doubts } = await salvageCopy(t, { ...specimen, dataDir }, () => undefined);
    for (const path of [paths.walDir, paths.snapDir]) rmSync(path, { recursive: true });
    const { code, stdout } = await run(ETCDUTL, 'check', `--data-dir=${dataDir}`);
    assert.match(stdout, /an unfinished repair continues at the next start/);
    assert.deepEqual([code, stdout.includes('damage:')], [0, false]);
    assert.match(doubts.join(), /a repair is unfinished/);
  });

  await t.test('seeded damage to the database and the WAL', async (t) => {
    for (let seed = SEED; seed < SEED + countFrom('SALVAGES', 10); seed++) {
      const damage = (dataDir) => damageDirectory(dataDir, specimen.earlier, createPrng(seed));
      await t.test(`seed ${seed}`, (t) => salvageCopy(t, specimen, damage));
    }
  });

  await t.test('accept-damage takes only what the checksums alone refuse', () =>
    accepting(specimen),
  );
}

async function accepting(specimen) {
  const { member } = specimen;
  const { dataDir } = member;
  const [db, verdict] = [databasePath(dataDir), join(dataDir, 'member/start-refused')];
  const accept = (...flags) => run(ETCDUTL, 'accept-damage', `--data-dir=${dataDir}`, ...flags);
  const other = Buffer.from('{"id":1,"peerURLs":["http://127.0.0.1:1"]}');
  const refusals = [
    [/malformed.*etcdutl salvage/, () => damageText(db, '<220>', zeroPage)],
    [/wal.*etcdutl salvage/, () => damageText(segmentPaths(dataDir), '<299>', garble)],
    [/etcdutl salvage/, () => writeFileSync(verdict, 'damaged log: a bad record\n')],
    [/another history/, () => writeFileSync(verdict, 'belongs to another history\n')],
    [/other members/, () => editDatabase(dataDir, (backend) => backend.put('members', '1', other))],
  ];
  for (const [message, prepare] of refusals) {
    await reset(specimen);
    await prepare();
    damageText(db, '<60>', garble);
    const image = imageOf(dataDir);
    const { code, stderr } = await accept();
    assert.match(stderr, message);
    assert.deepEqual([code, imageOf(dataDir)], [1, image]);
  }
  assert.match((await accept('--force')).stdout, /^accepted/m);

  await reset(specimen);
  assert.match((await accept()).stdout, /nothing was changed/);
  damageText(db, '<60>', garble);
  writeFileSync(verdict, 'damaged database: a checksum mismatch\n');
  assert.match((await accept()).stdout, /"once-60".*^accepted/ms);
  await member.start();
  const { kvs } = await call(member, 'kv/range', { key: 'once-60' });
  assert.match(atob(kvs[0].value), /^###>/);
  const busy = await runSalvage(dataDir, `${dataDir}.db`, '--timeout=1ms');
  assert.match(busy.stderr, /is in use; stop the member first/);
}

async function withAuthentication(t) {
  const finish = async (member) => {
    await call(member, 'auth/user/add', { name: 'root', password: 'secret' });
    await call(member, 'auth/user/grant', { user: 'root', role: 'root' });
    await call(member, 'auth/enable', {});
  };
  const specimen = await makeSpecimen(t, { isPurged: true, finish });
  const lossy = await salvageCopy(t, specimen, (_, db) => damageText(db, '<60>', zeroPage));
  assert.deepEqual([lossy.result, lossy.authentication], ['incomplete', 'enabled']);
  const damages = {
    'the authentication setting is lost': (dataDir) => {
      damageText(databasePath(dataDir), 'authRevision', zeroPage);
      rmSync(walDir(dataDir), { recursive: true });
    },
    'the WAL has authenticated requests': (dataDir) => {
      removeStamps(dataDir);
      damageText(databasePath(dataDir), 'authEnabled', (bytes, at) => flipBit(bytes, at + 11));
    },
  };
  for (const [message, damage] of Object.entries(damages)) {
    const dataDir = copyOf(t, specimen.dataDir);
    const path = `${dataDir}.db`;
    damage(dataDir);
    assert.match((await runSalvage(dataDir, path)).stderr, new RegExp(message));
    assert.ok(!existsSync(path) && !existsSync(`${path}.part`));
    const { code, stdout } = await run(
      ETCDUTL,
      'salvage',
      '--data-dir',
      dataDir,
      path,
      '--allow-auth-off',
    );
    assert.equal(code, 2);
    assert.match(stdout, /authentication: TURNED OFF/);
  }
}

async function ofGoEtcd(t) {
  const specimen = await makeSpecimen(t, { binary: GO_ETCD, compactRevision: 30 });
  const { dataDir } = specimen;
  const check = () => run(ETCDUTL, 'check', `--data-dir=${dataDir}`);
  const healthy = await check();
  assert.match(healthy.stdout, /would start: yes.*no checksums/s);
  assert.deepEqual([healthy.code, healthy.stdout.includes('damage:')], [0, false]);
  damageText(databasePath(dataDir), '<60>', flipBit);
  assert.match((await check()).stderr, /"once-60" differs from the WAL/);
  for (const text of ['<120>', '<220>']) damageText(databasePath(dataDir), text, zeroPage);
  assert.equal((await check()).stdout.match(/^damage: /gm).length, 3);
  const path = `${dataDir}.db`;
  const { report } = await runSalvage(dataDir, path);
  assert.equal(report.result, 'complete');
  assertReportCovers(report, await contentOf(path), specimen.truth);
  assert.deepEqual((await served(await startRestored(t, path, GO))).kvs, specimen.expected.kvs);
  assert.match((await runSalvage(dataDir, path)).stderr, /exists/);
  const inside = await run(ETCDUTL, 'salvage', `--data-dir=${dataDir}`, join(dataDir, 'out.db'));
  assert.match(inside.stderr, /outside the data and WAL directories/);
  rmSync(walDir(dataDir), { recursive: true });
  assert.equal((await check()).stdout.match(/^damage: /gm).length, 2);
}

async function withLostAuthEnable(t) {
  const member = newMember(t);
  const { dataDir } = member;
  await member.start();
  await call(member, 'auth/user/add', { name: 'root', password: 'secret' });
  await call(member, 'auth/user/grant', { user: 'root', role: 'root' });
  await member.stop();
  // A lost end of the WAL, with the request that enabled authentication, would leave the same files.
  const { dbPath, checksumsPath } = dataDirPaths({ dataDir, walDir: '' });
  for (const path of [dbPath, checksumsPath]) rmSync(path);
  const { stderr } = await runSalvage(dataDir, `${dataDir}.db`);
  assert.match(stderr, /lost data may have enabled authentication/);
}

describe('salvage', { concurrency: true }, () => {
  test('a directory whose WAL lacks its oldest segments', withPurgedLog);
  test('authentication is never turned off silently', withAuthentication);
  test('an unproven end of the WAL leaves authentication in doubt', withLostAuthEnable);
  test('a directory of Go etcd', { skip }, ofGoEtcd);
});
