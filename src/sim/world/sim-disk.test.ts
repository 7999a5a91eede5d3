// What a power loss leaves on the simulated disk. The port's promises are in test/contract/disk.ts.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { DiskError, DiskFile } from '../../host/host.js';
import { createPrng } from '../../host/prng.js';
import { VirtualTime } from '../../../test/doubles/virtual-time.js';
import { type DiskFaults, faultAt, SimCrash } from './disk-faults.js';
import { SimDisk } from './sim-disk.js';
import { SimDrive } from './sim-drive.js';
import { SECTOR_BYTES } from './sim-inode.js';

const SEEDS = 60;

class Machine {
  readonly time = new VirtualTime();
  readonly drive = new SimDrive();
  readonly seed: number;
  disk: SimDisk;

  constructor(seed: number, faults?: DiskFaults) {
    this.seed = seed;
    this.disk = this.boot(faults);
    this.disk.makeDirectory('/d');
  }

  boot(faults?: DiskFaults): SimDisk {
    const { time, drive } = this;
    const later = (delayUs: number, run: () => void) => time.after(delayUs / 1000, run);
    const prng = createPrng(this.seed).stream('disk');
    this.disk = new SimDisk({ drive, prng, later, ...(faults !== undefined && { faults }) });
    return this.disk;
  }

  crash(): void {
    this.disk.deafen();
    this.drive.crash(createPrng(this.seed).stream('crash'));
    this.boot();
  }

  /** Runs the call to its end. */
  finish(start: (done: (error: DiskError | undefined) => void) => void): void {
    let isDone = false;
    start((error) => {
      assert.equal(error, undefined);
      isDone = true;
    });
    assert.ok(this.time.runUntil(() => isDone));
  }

  /** A file whose name is durable. */
  create(path: string, dsync = false): DiskFile {
    const file = this.disk.open(path, { mode: 'create', dsync });
    this.disk.syncDirectoryNow('/d');
    return file;
  }

  /** undefined: no such file. */
  read(path: string): Uint8Array | undefined {
    if (this.disk.stat(path) === undefined) return undefined;
    const file = this.disk.open(path, { mode: 'read' });
    const bytes = new Uint8Array(file.sizeBytes());
    file.readAt(bytes, 0);
    file.close();
    return bytes;
  }

  text(path: string): string | undefined {
    const bytes = this.read(path);
    return bytes && new TextDecoder().decode(bytes);
  }
}

function bytesOf(text: string): Uint8Array {
  return new TextEncoder().encode(text);
}

/** Runs `scenario` for many seeds; what it returns is collected. */
function outcomes<Outcome>(scenario: (machine: Machine) => Outcome): Set<Outcome> {
  const seen = new Set<Outcome>();
  for (let seed = 0; seed < SEEDS; seed++) seen.add(scenario(new Machine(seed)));
  return seen;
}

test('what was synced is there after a crash, what was not may be', () => {
  const seen = outcomes((machine) => {
    const file = machine.create('/d/f');
    machine.finish((done) => file.writeAt(bytesOf('old'), 0, done));
    machine.finish((done) => file.sync(done));
    machine.finish((done) => file.writeAt(bytesOf('new'), 0, done));
    machine.crash();
    return machine.text('/d/f');
  });
  assert.deepEqual(seen, new Set(['old', 'new']));
});

test('a finished write with O_DSYNC survives, one in flight may not', () => {
  const seen = outcomes((machine) => {
    const file = machine.create('/d/f', true);
    machine.finish((done) => file.writeAt(bytesOf('acked '), 0, done));
    file.writeAt(bytesOf('maybe'), 6, () => assert.fail('the dead hear nothing'));
    machine.crash();
    machine.time.advance(10_000);
    return machine.text('/d/f');
  });
  assert.deepEqual(seen, new Set(['acked ', 'acked maybe']));
});

test('a write is torn at sectors, never inside one', () => {
  const sectors = 8;
  const offset = 100;
  const seen = outcomes((machine) => {
    const file = machine.create('/d/f');
    file.writeNow(new Uint8Array(offset + sectors * SECTOR_BYTES).fill(1), 0);
    file.syncNow();
    file.writeNow(new Uint8Array(sectors * SECTOR_BYTES).fill(2), offset);
    machine.crash();
    const bytes = machine.read('/d/f') ?? new Uint8Array(0);
    assert.equal(bytes.length, offset + sectors * SECTOR_BYTES);
    let pattern = '';
    for (let start = 0; start < bytes.length; start += SECTOR_BYTES) {
      const sector = bytes.subarray(start === 0 ? offset : start, start + SECTOR_BYTES);
      assert.equal(new Set(sector).size, 1, 'a sector is whole');
      pattern += sector[0];
    }
    return pattern;
  });
  assert.ok(seen.has('1'.repeat(9)) && seen.has('2'.repeat(9)), 'lost and kept');
  assert.ok(
    [...seen].some((pattern) => /^2+1+$/.test(pattern)),
    'the first sectors',
  );
  assert.ok(
    [...seen].some((pattern) => /1.*2/.test(pattern)),
    'any of the sectors',
  );
});

test('writes that were not synced survive in any combination', () => {
  const seen = outcomes((machine) => {
    const file = machine.create('/d/f');
    file.writeNow(new Uint8Array(3 * SECTOR_BYTES), 0);
    file.syncNow();
    for (let i = 0; i < 3; i++) file.writeNow(Uint8Array.of(1), i * SECTOR_BYTES);
    machine.crash();
    const bytes = machine.read('/d/f');
    return [0, 1, 2].map((i) => bytes?.[i * SECTOR_BYTES]).join('');
  });
  assert.equal(seen.size, 8);
});

test('a failed sync is never made good by a later one', () => {
  const seen = outcomes((machine) => {
    const file = machine.create('/d/f');
    file.writeNow(bytesOf('x'), 0);
    machine.disk.faults = faultAt(1, { kind: 'error', code: 'EIO' }, ['sync']);
    let code: string | undefined;
    file.sync((error) => {
      code = error?.code;
    });
    machine.time.advance(1000);
    assert.equal(code, 'EIO');
    machine.finish((done) => file.sync(done));
    assert.equal(machine.text('/d/f'), 'x');
    machine.crash();
    return machine.text('/d/f');
  });
  assert.deepEqual(seen, new Set(['', 'x']));
});

test('a name is durable once its directory was synced', () => {
  const unsynced = outcomes((machine) => {
    const file = machine.disk.open('/d/f', { mode: 'create' });
    file.writeNow(bytesOf('x'), 0);
    file.syncNow();
    machine.crash();
    return machine.text('/d/f');
  });
  assert.deepEqual(unsynced, new Set([undefined, 'x']));
  const synced = outcomes((machine) => {
    const file = machine.disk.open('/d/f', { mode: 'create' });
    file.writeNow(bytesOf('x'), 0);
    file.syncNow();
    machine.finish((done) => machine.disk.syncDirectory('/d', done));
    machine.crash();
    return machine.text('/d/f');
  });
  assert.deepEqual(synced, new Set(['x']));
});

test('a rename is there or not, but never half', () => {
  const seen = outcomes((machine) => {
    machine.create('/d/db').writeNow(bytesOf('old'), 0);
    machine.disk.open('/d/db', { mode: 'read-write' }).syncNow();
    const file = machine.create('/d/tmp');
    file.writeNow(bytesOf('new'), 0);
    file.syncNow();
    machine.disk.renameNow('/d/tmp', '/d/db');
    machine.crash();
    return `${machine.text('/d/db')} ${machine.disk.list('/d')}`;
  });
  assert.deepEqual(seen, new Set(['old db,tmp', 'new db']));
});

test('a name that depends on a lost one is lost with it', () => {
  const seen = outcomes((machine) => {
    machine.disk.open('/d/tmp', { mode: 'create' });
    machine.disk.renameNow('/d/tmp', '/d/f');
    machine.disk.renameNow('/d/f', '/d/g');
    machine.disk.open('/d/apart', { mode: 'create' });
    machine.crash();
    return machine.disk.list('/d').join();
  });
  const names = ['', 'tmp', 'f', 'g'];
  const apart = names.map((name) => (name === '' || name > 'apart' ? ['apart', name] : []));
  const expected = [...names, ...apart.map((both) => both.filter((name) => name !== '').join())];
  assert.deepEqual(seen, new Set(expected));
});

test('a removed file comes back unless its directory was synced', () => {
  for (const isSynced of [false, true]) {
    const seen = outcomes((machine) => {
      machine.create('/d/f');
      machine.disk.removeNow('/d/f');
      if (isSynced) machine.disk.syncDirectoryNow('/d');
      machine.crash();
      return machine.disk.list('/d').join();
    });
    assert.deepEqual(seen, new Set(isSynced ? [''] : ['', 'f']));
  }
});

test('one seed leaves one outcome', () => {
  function run(seed: number): string {
    const machine = new Machine(seed);
    const file = machine.disk.open('/d/f', { mode: 'create' });
    for (let i = 0; i < 20; i++) file.writeNow(new Uint8Array(2000).fill(i + 1), i * 700);
    machine.crash();
    return (machine.read('/d/f') ?? []).join();
  }
  for (let seed = 0; seed < 10; seed++) assert.equal(run(seed), run(seed));
});

test('a member dies before, in or after an operation, and stays dead', () => {
  const rows: ['before' | 'after' | 'torn', RegExp][] = [
    ['before', /^o{2048}$/],
    ['after', /^n{2048}$/],
    ['torn', /^(n{512}){0,3}(o{512}){1,4}$/],
  ];
  for (const [when, expected] of rows) {
    for (let seed = 0; seed < 20; seed++) {
      const machine = new Machine(seed);
      const file = machine.create('/d/f', true);
      file.writeNow(bytesOf('o'.repeat(2048)), 0);
      machine.disk.faults = faultAt(1, { kind: 'crash', when });
      const write = () => file.writeAt(bytesOf('n'.repeat(2048)), 0, () => assert.fail('dead'));
      assert.throws(write, SimCrash);
      assert.throws(() => file.sizeBytes(), SimCrash);
      assert.throws(() => machine.disk.list('/d'), SimCrash);
      machine.crash();
      assert.match(machine.text('/d/f') ?? '', expected, `${when}, seed ${seed}`);
    }
  }
});

test('a crash frees the lock', () => {
  const machine = new Machine(1);
  assert.equal(machine.disk.lockNow(machine.create('/d/db')), 'locked');
  const second = machine.disk.open('/d/db', { mode: 'read-write' });
  assert.equal(machine.disk.lockNow(second), 'busy');
  machine.crash();
  const again = machine.disk.open('/d/db', { mode: 'read-write' });
  assert.equal(machine.disk.lockNow(again), 'locked');
});

test('a full drive refuses what needs new space, holes included', () => {
  const machine = new Machine(1);
  const file = machine.create('/d/f');
  file.writeNow(Uint8Array.of(1), 1_000_000);
  machine.drive.capacityBytes = machine.drive.usedBytes();
  assert.throws(() => file.writeNow(Uint8Array.of(1), 0), { code: 'ENOSPC' });
  file.writeNow(Uint8Array.of(2), 1_000_000);
  let code: string | undefined;
  file.writeAt(new Uint8Array(100_000), 0, (error) => {
    code = error?.code;
  });
  machine.time.advance(1000);
  assert.equal(code, 'ENOSPC');
});

test('mistakes that a real disk would let pass are caught', () => {
  const changed = new Machine(1);
  const bytes = bytesOf('mine');
  changed.create('/d/f').writeAt(bytes, 0, () => assert.fail('not reached'));
  bytes[0] = 0;
  assert.throws(() => changed.time.advance(1000), { name: 'AssertionError' });

  const file = new Machine(1).create('/d/f');
  file.writeAt(bytesOf('1234'), 0, () => undefined);
  assert.throws(() => file.writeAt(bytesOf('56'), 3, () => undefined), { name: 'AssertionError' });
  assert.throws(() => file.truncate(0, () => undefined), { name: 'AssertionError' });
});
