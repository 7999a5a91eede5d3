// Small data directories on a disk in memory, for the tests and the fuzzer of salvage.
//
// Entry 1 adds the member and entry 2 sets the cluster version, so the put with revision r is entry r + 1.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fromLatin1, latin1 } from '../../src/base/bytes.js';
import { silentLogger as logger } from '../../src/base/log.js';
import { MemoryDisk } from '../../src/host/memory/memory-disk.js';
import { createMemoryPasswords } from '../../src/sim/world/memory-passwords.js';
import { createNodeHost } from '../../src/host/node/node-host.js';
import { surveyDirectory } from '../../src/restore/salvage/directory-survey.js';
import { applyEntries, createDatabase } from '../../src/restore/salvage/new-database.js';
import { salvage } from '../../src/restore/salvage/salvage.js';
import { openBackend } from '../../src/storage/backend/backend-open.js';
import { readMeta } from '../../src/storage/bolt/meta.js';
import { dataDirPaths } from '../../src/storage/datadir.js';
import { RecordEncoder } from '../../src/storage/wal/wal-record.js';
import { hex16 } from '../../src/storage/wal/wal-segments.js';
import * as messages from '../../src/wire/gen/etcdserverpb.js';
import { decodeKeyValue } from '../../src/wire/gen/mvccpb.js';
import { EntryType } from '../../src/wire/gen/raftpb.js';
import { del, put, txn } from './mvcc-requests.js';

export const PATHS = dataDirPaths({ dataDir: '/data', walDir: '' });
export const PAGE = 4096;
export const MEMBER_ID = 0xan;
const OUTPUT = '/data/out.db';

export const putOf = (key, value = '', more = {}) => ({ put: put(key, value, more).requestPut });
export const deleteOf = (key, rangeEnd = '') => ({
  deleteRange: del(key, rangeEnd).requestDeleteRange,
});
export const txnOf = (...operations) => ({ txn: txn(operations) });
export const grantOf = (id) => ({ leaseGrant: { id, ttl: 100 } });
export const compactionOf = (revision) => ({ compaction: { revision, physical: true } });

/** The put with this revision, in a log of puts. A leaf has two of them. */
export const numbered = (revision, more = {}) =>
  putOf(`k${revision}`, `<${revision}>`.padEnd(1200, '.'), more);

export function numberedPuts(from, to) {
  return Array.from({ length: to - from + 1 }, (_, i) => numbered(from + i));
}

function entryOf(index, request, term = 1) {
  const data = messages.encodeInternalRaftRequest(messages.newInternalRaftRequest(request));
  return { type: EntryType.normal, term, index, data };
}

export function entriesOf(requests, ver = '3.7.0') {
  const addition = { type: EntryType.confChange, term: 1, index: 1, data: Uint8Array.of(0x10, 0) };
  const all = [{ clusterVersionSet: { ver } }, ...requests];
  return [addition, ...all.map((request, i) => entryOf(i + 2, request))];
}

/** A record is an entry, `{ commit }`, `{ snapshot }` or a function that writes it. */
export function segmentOf(records, spareBytes = 1024, crc = 0) {
  const encoder = new RecordEncoder({ crc, capacityBytes: 1024 });
  encoder.crcHead();
  encoder.metadata(messages.encodeMetadata({ nodeId: MEMBER_ID, clusterId: 1n }));
  for (const record of records) {
    if (typeof record === 'function') record(encoder);
    else if ('commit' in record) encoder.state({ term: 1, vote: 1n, ...record });
    else if ('snapshot' in record)
      encoder.snapshot({
        index: record.snapshot,
        term: record.term ?? 1,
        confState: record.confState,
      });
    else encoder.entry(record);
  }
  return Buffer.concat([encoder.bytes.subarray(0, encoder.end), Buffer.alloc(spareBytes)]);
}

export const segmentPath = (sequence = 0, index = 0) =>
  `${PATHS.walDir}/${hex16(sequence)}-${hex16(index)}.wal`;

export const flipBit = (bytes, at) => bytes.fill(bytes[at] ^ 1, at, at + 1);
export const garble = (bytes, at) => bytes.fill('#', at, at + 3);
export const zeroPage = (bytes, at) => bytes.fill(0, at - (at % PAGE), at - (at % PAGE) + PAGE);

export class SalvageWorld {
  /** `files` is the `image` of another world. */
  constructor(files = []) {
    const node = createNodeHost({ onFatal: assert.fail });
    const { clock, timers, jobs, crypto } = node;
    const passwords = createMemoryPasswords({ after: (_, run) => timers.after(0, run) }, crypto);
    this.disk = new MemoryDisk(timers);
    this.host = { clock, timers, jobs, crypto, passwords, disk: this.disk, random: node.random };
    for (const path of [PATHS.snapDir, PATHS.walDir]) this.disk.makeDirectory(path);
    for (const [path, bytes] of files) this.write(path, bytes);
  }

  image() {
    const { dbPath, checksumsPath, walDir } = PATHS;
    const segments = this.disk.list(walDir).map((name) => `${walDir}/${name}`);
    return [dbPath, checksumsPath, ...segments].map((path) => [path, this.read(path)]);
  }

  read(path) {
    const file = this.disk.open(path, { mode: 'read' });
    const bytes = Buffer.alloc(file.sizeBytes());
    file.readAt(bytes, 0);
    file.close();
    return bytes;
  }

  write(path, bytes) {
    const file = this.disk.open(path, { mode: 'create' });
    file.truncateNow(0);
    file.writeNow(bytes, 0);
    file.close();
  }

  edit(path, change) {
    const bytes = this.read(path);
    change(bytes);
    this.write(path, bytes);
  }

  /** Damages every copy of `text`, also those in free pages. */
  damage(text, change, path = PATHS.dbPath) {
    this.edit(path, (bytes) => {
      const find = (from) => bytes.indexOf(text, from, 'latin1');
      assert.ok(find(0) >= 0, `${text} is not stored`);
      for (let at = find(0); at >= 0; at = find(at + 1)) change(bytes, at);
    });
  }

  /** As Go etcd leaves a database. */
  removeStamps() {
    this.edit(PATHS.dbPath, (bytes) => bytes.fill(0, 80, PAGE).fill(0, PAGE + 80, 2 * PAGE));
  }

  writeLog(records) {
    this.write(segmentPath(), segmentOf(records));
  }

  /** Both meta pages lead to all entries. */
  async writeDatabase(entries) {
    const open = () => this.disk.open(PATHS.dbPath, { mode: 'create' });
    const database = await createDatabase(this.host, open, { buckets: new Map(), records: [] });
    await applyEntries(database, entries, () => undefined);
    const { store } = database.state;
    if (store.compactRevision > 0)
      await new Promise((done) => store.compact(store.compactRevision, done));
    await database.close();
    await this.commit();
  }

  /** Takes the checksums of the pages as they are, like the first start after Go etcd. */
  async commit(change = () => undefined) {
    const { dbPath, checksumsPath } = PATHS;
    const backend = await this.open(dbPath, { checksumsPath, checksums: 'rebuild' });
    backend.put('members', MEMBER_ID.toString(16), fromLatin1('{"id":10}'));
    backend.belongTo(MEMBER_ID, dbPath);
    change(backend);
    await new Promise((done) => backend.close(done));
    // Without its spare space, the file is quicker to copy and search.
    const file = this.disk.open(dbPath, { mode: 'read-write' });
    file.truncateNow(readMeta(file, 0).pagesEnd * PAGE);
    file.close();
  }

  open(path, more = {}) {
    const file = this.disk.open(path, { mode: 'read-write' });
    const options = { path, file, logger, cacheBytes: 262_144, ...more };
    return new Promise((resolve, onFatal) =>
      openBackend(this.host, { ...options, onFatal }, {}, (refusal, backend) =>
        refusal ? onFatal(new Error(refusal.message)) : resolve(backend),
      ),
    );
  }

  /** The value and lease of each key, read by the server's backend. */
  async keysIn(path) {
    const backend = await this.open(path);
    const keys = new Map();
    backend.scanRevisions({ main: 0, sub: 0 }, undefined, (_main, _sub, isTombstone, bytes) => {
      const { key, value, lease } = decodeKeyValue(bytes);
      if (isTombstone) keys.delete(key);
      else keys.set(key, `${latin1(value)} ${lease}`);
      return true;
    });
    backend.abandon();
    return keys;
  }

  survey(progress = () => undefined) {
    const { host, disk } = this;
    const database = disk.stat(PATHS.dbPath) && disk.open(PATHS.dbPath, { mode: 'read' });
    return surveyDirectory({ host, paths: PATHS, database, progress });
  }

  /** `differing` lists the keys in which the snapshot differs from `truth`. */
  async salvage(truth, allowsAuthOff = false) {
    this.write(OUTPUT, new Uint8Array(0));
    const report = await salvage(this.survey(), { path: OUTPUT, allowsAuthOff });
    const keys = await this.keysIn(OUTPUT);
    assert.equal(report.keyCount, keys.size);
    const names = [...new Set([...truth.keys(), ...keys.keys()])];
    const differing = names.filter((key) => truth.get(key) !== keys.get(key));
    return { ...report, differing, path: OUTPUT };
  }
}

/**
 * A directory whose WAL has `requests` from entry `firstIndex` on, and whose database has applied `stored`.
 * `truth` is the result of `applied`: what the cluster did.
 */
async function specimenOf(requests, options = {}) {
  const { applied = requests, stored = applied, firstIndex = 1, version } = options;
  const world = new SalvageWorld();
  await world.writeDatabase(entriesOf(applied, version));
  const truth = await world.keysIn(PATHS.dbPath);
  if (stored !== applied) await world.writeDatabase(entriesOf(stored, version));
  world.writeLog(entriesOf(requests, version).slice(firstIndex - 1));
  return { files: world.image(), truth };
}

/** The fields of a report that are not empty, without page numbers and offsets. */
export function summaryOf(report) {
  const spans = (list) => list.map(({ from, to }) => `${from}-${to}`).join();
  const summary = {
    result: `${report.result} at ${report.revision} from ${report.source} + ${report.replayedEntries}`,
    damage: report.damage.map(({ problem }) => problem),
    repairs: report.repairs,
    doubts: report.doubts,
    missingRevisions: spans(report.missingRevisions),
    missingEntries: spans(report.missingEntries),
    incompleteBuckets: report.incompleteBuckets.join(),
    hasUnlocatedDamage: report.hasUnlocatedDamage,
    staleRevision: report.staleRevision,
    authentication: report.authentication === 'disabled' ? '' : report.authentication,
    truncatedRisks: report.truncatedRisks.join(),
    differing: report.differing.join(),
  };
  for (const { key, rangeEnd, risk } of report.keys)
    summary[risk] = [summary[risk] ?? [], rangeEnd ? `${key}-${rangeEnd}` : key].flat().join();
  const filled = Object.entries(summary).filter(([, value]) => value && value.length !== 0);
  const text = JSON.stringify(Object.fromEntries(filled));
  return JSON.parse(text.replace(/(?<!meta )(page|bytes?) \d+( to \d+)?/g, '$1 N'));
}

/** A row is a title, the specimen, what happens to it, and the summary or the refusal. */
export function testSalvages(subject, rows) {
  for (const [title, specimen, prepare, expected] of rows) {
    test(`${subject}: ${title}`, async () => {
      const { files, truth } = await specimen();
      const world = new SalvageWorld(files);
      await prepare(world);
      const report = world.salvage(truth, title.includes('--allow-auth-off'));
      if (typeof expected === 'string') await assert.rejects(report, { message: expected });
      else assert.deepEqual(summaryOf(await report), expected);
    });
  }
}

/** Builds the specimen at its first use. */
export function lazySpecimen(requests, options) {
  let specimen: ReturnType<typeof specimenOf> | undefined;
  return () => {
    specimen ??= specimenOf(requests, options);
    return specimen;
  };
}

/** Users root and writer, who may write but not read the keys that start with k. Entries 3 to 10. */
export const WITH_AUTH = [
  ...['root', 'writer'].flatMap((name) => [
    { authUserAdd: messages.newAuthUserAddRequest({ name, hashedPassword: btoa(`hash-${name}`) }) },
    { authRoleAdd: { name } },
    { authUserGrantRole: { user: name, role: name } },
  ]),
  { authRoleGrantPermission: { name: 'writer', perm: { permType: 1, key: 'k', rangeEnd: 'l' } } },
  { authEnable: {} },
];

export const by = (username, request) => ({
  ...request,
  header: { id: 1n, username, authRevision: 1000 },
});
