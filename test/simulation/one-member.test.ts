// One member under simulation: runs are repeatable and count, and the checkers find what they are
// for: each planted bug is a fault of a port or a part, put in from outside, and must be seen
// within a few seeds.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Disk, DiskFile, Host } from '../../src/host/host.js';
import type { Booted } from '../../src/server/boot/boot.js';
import { DISK_BLOCK_BYTES } from '../../src/base/limits.js';
import type { SimHost } from '../../src/sim/world/sim-host.js';
import type { SimDrive } from '../../src/sim/world/sim-drive.js';
import type { Sabotage, Seam } from '../../src/sim/simulated-member.js';
import { simulate } from '../../src/sim/simulation.js';
import { SEED } from '../harness/run-settings.js';
import { assertDetected } from '../harness/virtual/detection.js';

/** The simulator turns half of them into a power loss, which empties the page cache. */
const SCRIPTED_KILLS = 30;

for (const seam of ['direct', 'network'] as const) {
  test(`a seed counts, and does the same when it runs again (${seam})`, () => {
    const seed = SEED;
    const result = simulate({ seed, seam });
    assert.equal(result.failure, undefined);
    assert.ok(result.virtualSeconds >= 60 && result.operations >= 500 && result.faults >= 10);
    assert.deepEqual(simulate({ seed, seam }), result);
  });
}

function assertFound(sabotage: Sabotage, expected: RegExp, seam: Seam = 'direct'): void {
  assertDetected(simulate, { sabotage, seam }, expected);
}

/** Every file that is opened may be tampered with. */
function withFiles(host: Host, tamper: (file: DiskFile, path: string) => void): Host {
  const { disk } = host;
  const open: Disk['open'] = (path, options) => {
    const file = disk.open(path, options);
    tamper(file, path);
    return file;
  };
  return { ...host, disk: replaced(disk, { open }) };
}

/** The object itself, with some methods replaced; the others run on it as before. */
function replaced<T extends object>(target: T, methods: Partial<T>): T {
  return new Proxy(target, {
    get: (_, name) => {
      const value: unknown = Reflect.get(name in methods ? methods : target, name);
      return typeof value === 'function' ? value.bind(target) : value;
    },
  });
}

/** A sync that says it is done. */
function lieAboutSync(host: Host, file: DiskFile): void {
  file.sync = (done) => void host.timers.after(1, () => done(undefined));
  file.syncNow = () => undefined;
}

test('a disk that lies about durable writes of the log', () => {
  const host = (real: Host): Host => {
    const { disk } = real;
    const open: Disk['open'] = (path, options) => disk.open(path, { ...options, dsync: false });
    return { ...real, disk: replaced(disk, { open }) };
  };
  for (const seam of ['direct', 'network'] as const) assertFound({ host }, /^rule 3/, seam);
});

test('a disk that lies about syncs of the database', () => {
  const host = (real: Host): Host =>
    withFiles(real, (file, path) => {
      if (path.endsWith('/db')) lieAboutSync(real, file);
    });
  assertFound({ host }, /^(rule 4|the database is corrupt|it does not start)/);
});

test('a snapshot file that is not synced', () => {
  const host = (real: Host): Host =>
    withFiles(real, (file, path) => {
      if (path.includes('.snap')) lieAboutSync(real, file);
    });
  assertFound({ host }, /^rule 5/);
});

test('a start that trusts what a killed process left in the page cache', () => {
  let kills = 0;
  // Lives end within a write of several blocks, because the next write repeats the log's last block.
  const killing = (real: SimHost): Host =>
    withFiles(real, (file, path) => {
      if (!path.endsWith('.wal')) return;
      const writeAt = file.writeAt.bind(file);
      file.writeAt = (bytes, position, done) => {
        const isLong = bytes.findLastIndex((byte) => byte !== 0) >= DISK_BLOCK_BYTES;
        if (!isLong || kills === SCRIPTED_KILLS) return writeAt(bytes, position, done);
        kills++;
        real.disk.open(path, { mode: 'read-write' }).writeNow(bytes, position);
        real.crash();
      };
    });
  const failureWith = (host): string | undefined => {
    kills = 0;
    const { failure } = simulate({ seed: SEED, seam: 'direct', sabotage: { host } });
    assert.ok(kills > 0, 'no write was interrupted');
    return failure;
  };
  const trusting = (real: SimHost): Host =>
    withFiles(killing(real), (file, path) => {
      if (path.endsWith('.wal')) file.syncNow = () => undefined;
    });
  assert.equal(failureWith(killing), undefined);
  assert.match(failureWith(trusting), /^rule 3/);
});

test('a log that acknowledges before it has written', () => {
  let timers: Host['timers'] | undefined;
  const host = (real: Host): Host => {
    timers = real.timers;
    return real;
  };
  const booted = ({ wal }: Booted): void => {
    const append = wal.append.bind(wal);
    wal.append = (write, durable) => {
      append(write, () => undefined);
      timers?.endOfTurn(durable);
    };
  };
  assertFound({ host, booted }, /^rule 3/);
});

test('a durable record that is gone after a power loss', () => {
  const drive = (real: SimDrive): void => {
    const directory = real.tree.find('/data/member/wal');
    if (directory?.kind !== 'directory') return;
    const names = [...directory.entries.keys()].filter((name) => name.endsWith('.wal')).sort();
    const inode = real.inodeAt(`/data/member/wal/${names.at(-1)}`);
    if (inode === undefined) return;
    const bytes = new Uint8Array(inode.view.sizeBytes);
    inode.view.read(bytes, 0);
    const last = bytes.findLastIndex((byte) => byte !== 0);
    const sector = Math.floor(last / 512) * 512;
    if (sector > 512) inode.overwriteEverywhere(new Uint8Array(512), sector);
  };
  assertFound({ drive }, /^(rule|it does not start|revision|a read|nobody)/);
});

test('a page of the database that is damaged at rest', () => {
  const drive = (real: SimDrive): void => {
    const inode = real.inodeAt('/data/member/snap/db');
    if (inode !== undefined && inode.view.sizeBytes > 40_960) {
      inode.overwriteEverywhere(new Uint8Array(32).fill(0xff), 5 * 4096);
    }
  };
  assertFound({ drive }, /^(the database is corrupt|it does not start|rule 4)/);
});

test('a read that shows what was', () => {
  const old = new Map<string, Parameters<NonNullable<Sabotage['answer']>>[1]>();
  let reads = 0;
  const answer: Sabotage['answer'] = (path, given) => {
    if (!path.endsWith('/Range') || given.bytes.length === 0) return given;
    const before = old.get(path);
    old.set(path, given);
    return ++reads % 50 === 0 && before !== undefined ? before : given;
  };
  assertFound({ answer }, /^(a read|an answer)/);
});

test('a consistent index that lags behind its change', () => {
  const booted = ({ backend }: Booted): void => {
    const set = backend.setConsistentIndex.bind(backend);
    backend.setConsistentIndex = (index, term) => {
      if (index % 3 !== 0) set(index, term);
    };
  };
  assertFound({ booted }, /^(rule 4|a snapshot names an index)/);
});

test('a change that never reaches the database', () => {
  const booted = ({ backend }: Booted): void => {
    const put = backend.putRevision.bind(backend);
    backend.putRevision = (main, sub, tombstone, value) => {
      if (main % 97 !== 0 || tombstone) put(main, sub, tombstone, value);
    };
  };
  // Whoever comes first: a start, a reader, or a watcher who is told what is left.
  const says =
    /^(rule 4|a hash|a read|it stopped itself: .* the record of key .* is missing|watcher \d: behind)/;
  assertFound({ booted }, says);
});

test('a compaction that takes too much', () => {
  const booted = ({ backend }: Booted): void => {
    const remove = backend.deleteRevision.bind(backend);
    backend.deleteRevision = (main, sub, tombstone) => {
      remove(main, sub, tombstone);
      if (main % 5 === 0) remove(main + 1, 0, false);
    };
  };
  assertFound(
    { booted },
    /^(a hash|a read|it stopped itself: .* the record of key .* is missing|rule 4)/,
  );
});

test('a transaction that answers the wrong branch', () => {
  const answer: Sabotage['answer'] = (path, given) => {
    if (!path.endsWith('/Txn') || given.bytes.length < 40) return given;
    // Field 2, `succeeded`, stands behind the header.
    const at = 2 + (given.bytes[1] ?? 0);
    if (given.bytes[at] !== 0x10) return given;
    const bytes = given.bytes.slice();
    bytes[at + 1] = 0;
    return { ...given, bytes };
  };
  assertFound({ answer }, /^(a write answers|a read)/);
});
