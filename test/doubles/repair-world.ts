// A damaged member's surroundings: virtual time, a disk in memory that records its changes, and peers
// whose responses a test can replace. The member has the ID `a` in cluster 1, with the voters b and c.

import assert from 'node:assert/strict';
import { loggerTo } from '../../src/base/log.js';
import { memberJson } from '../../src/cluster/member-record.js';
import { MEMBER_DEFAULTS } from '../../src/config/member-options.js';
import { DiskError } from '../../src/host/host.js';
import { SIZE_HEADER, WHOLE_HEADER } from '../../src/server/repair/protocol.js';
import { openDatabase } from '../../src/server/state/open-database.js';
import { parentOf } from '../../src/storage/datadir.js';
import { MemberOnVirtualTime } from '../harness/virtual/member-on-virtual-time.js';
import { entriesOf, numberedPuts, PATHS, SalvageWorld } from './salvage-world.js';

export const urlOf = (name) => `http://${name}:2380`;

/** The name is the hexadecimal ID. In upper case, it stands for a learner. */
export function memberOf(letter) {
  const name = letter.toLowerCase();
  const urls = { peerUrls: [urlOf(name)], clientUrls: [`http://${name}:2379`] };
  return { id: BigInt(`0x${name}`), name, isLearner: letter !== name, ...urls };
}

export const membersOf = (letters) => [...letters].map(memberOf);

export function hashResponse(hash, { revision = 9, compacted = 0, delayMs = 1 } = {}) {
  const body = JSON.stringify({ header: { revision }, hash, compact_revision: compacted });
  return { body, delayMs };
}

/** Entries 1 to 5, of which the last three write the revisions 2 to 4. */
export const ENTRIES = entriesOf(numberedPuts(2, 4));

/** The database of member `a` after `entries`. */
export async function databaseOf(entries = ENTRIES, change = undefined) {
  const world = new SalvageWorld();
  await world.writeDatabase(entries);
  if (change !== undefined) await world.commit(change);
  return world.read(PATHS.dbPath);
}

export class RepairWorld {
  members = membersOf('abc');
  clusterId = '1';
  database = Buffer.alloc(0);
  /** By the last part of the path. Undefined refuses the connection. */
  responders = {
    members: () => this.memberList(),
    list: () => this.memberList(),
    check: () => this.memberList(),
    open: () => this.memberList(),
    read: ({ position }) => ({ body: this.database.subarray(position, position + 8192) }),
    hashkv: () => hashResponse(7),
    version: () => ({ body: '{"etcdserver":"3.7.0","etcdcluster":"3.7.0"}' }),
    enabled: () => ({ body: 'false' }),
  };
  requests = [];
  lines = [];
  /** Renames, removals and syncs. */
  changes = [];
  openFiles = new Set();
  onOpen = (_file) => undefined;

  constructor(options = {}) {
    const machine = new MemberOnVirtualTime();
    const { time, disk } = machine;
    Object.assign(this, { time, disk, host: machine.host(), paths: PATHS });
    this.log = loggerTo((_, message) => this.lines.push(message));
    this.member = {
      ...MEMBER_DEFAULTS,
      ...{ name: 'a', dataDir: PATHS.dataDir, advertisePeerUrls: [urlOf('a')] },
      initialCluster: new Map([...'abc'].map((name) => [name, [urlOf(name)]])),
      walSegmentBytes: 32_768,
      ...options,
    };
    this.observeDisk();
  }

  get ports() {
    const { host, log, member, askPeer, paths } = this;
    return { host, log, member, askPeer, paths };
  }

  askPeer = (question, done) => {
    const fields = question.body && JSON.parse(Buffer.from(question.body).toString());
    const operation = question.path.split('/').at(-1);
    const request = { ...question, ...fields, operation, to: new URL(question.url).hostname };
    this.requests.push(request);
    const response = this.responders[operation]?.(request);
    if (response === undefined) return this.time.after(1, () => done(undefined, 'refused'));
    const { status = 200, body = '', headers = {}, delayMs = 1 } = response;
    if (delayMs > question.timeoutMs)
      return this.time.after(question.timeoutMs, () => done(undefined, 'timeout'));
    const header = (name) => headers[name];
    return this.time.after(delayMs, () => done({ status, body: Buffer.from(body), header }));
  };

  memberList(headers = {}) {
    return {
      body: `[${this.members.map(memberJson)}]`,
      headers: {
        'x-etcd-cluster-id': this.clusterId,
        [SIZE_HEADER]: String(this.database.length),
        [WHOLE_HEADER]: 'true',
        ...headers,
      },
    };
  }

  sent(operation) {
    return this.requests.filter((request) => request.operation === operation);
  }

  get nowMs() {
    return this.time.monotonicUs() / 1000;
  }

  /** Runs until nothing is left to do. */
  drain() {
    this.time.runUntil(() => false);
  }

  write(path, content) {
    this.disk.makeDirectory(parentOf(path));
    const file = this.disk.open(path, { mode: 'create' });
    file.truncateNow(0);
    file.writeNow(Buffer.from(content), 0);
    file.close();
    this.changes.length = 0;
  }

  read(path) {
    return SalvageWorld.prototype.read.call(this, path);
  }

  /** Creates the database if it is missing. */
  openDatabase() {
    const options = { path: PATHS.dbPath, logger: this.log, cacheBytes: 65_536, hashSeed: 1 };
    const results = [];
    this.disk.makeDirectory(PATHS.snapDir);
    openDatabase(this.host, { ...options, onFatal: assert.fail }, (refusal, opened) =>
      results.push(opened ?? assert.fail(refusal)),
    );
    this.time.runUntil(() => results.length > 0);
    return results[0];
  }

  /** The files below `directory`, relative to it. */
  files(directory = PATHS.memberDir) {
    const names = this.disk.stat(directory) ? this.disk.list(directory) : [];
    return names.flatMap((name) => {
      const path = `${directory}/${name}`;
      if (this.disk.stat(path).kind === 'file') return name;
      return this.files(path).map((inner) => `${name}/${inner}`);
    });
  }

  /** Makes a method of the disk throw for the paths that match. `code` may also be an error. */
  failOn(method, pattern, code) {
    const original = this.disk[method].bind(this.disk);
    this.disk[method] = (path, ...rest) => {
      if (!pattern.test(path)) return original(path, ...rest);
      throw code instanceof Error ? code : new DiskError(code, method, path);
    };
  }

  failReads(pattern, code = 'EIO') {
    this.onOpen = (file) => {
      if (!pattern.test(file.path)) return;
      file.readAt = () => {
        throw new DiskError(code, 'read', file.path);
      };
    };
  }

  observeDisk() {
    const { disk } = this;
    const after = (object, method, observe) => {
      const original = object[method].bind(object);
      object[method] = (...args) => {
        const result = original(...args);
        observe(args[0], result);
        return result;
      };
    };
    const record = (verb) => (path) => this.changes.push(`${verb} ${path}`);
    after(disk, 'renameNow', record('rename'));
    after(disk, 'removeNow', record('remove'));
    after(disk, 'syncDirectoryNow', record('sync'));
    after(disk, 'open', (path, file) => {
      this.openFiles.add(file);
      after(file, 'close', () => this.openFiles.delete(file));
      after(file, 'sync', () => record('sync')(path));
      this.onOpen(file);
    });
  }
}
