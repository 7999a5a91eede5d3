// The lock between processes: what no test inside one process can show.

import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { closeSync, mkdtempSync, openSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import type { DiskError } from '../host.js';
import { LOCKERS, type LockResult, lockDescriptor, lockDescriptorNow } from './node-lock.js';

const LOCK_MODULE = new URL('./node-lock.js', import.meta.url).href;

/** A process that takes the lock, says so, and stays until it is killed. */
const HOLDER = `
  import { openSync } from 'node:fs';
  import { lockDescriptorNow } from '${LOCK_MODULE}';
  console.log(lockDescriptorNow(openSync(process.argv[1], 'r+'), 'db'));
  setInterval(() => undefined, 1000);
`;

async function withDb(run: (path: string) => Promise<void> | void): Promise<void> {
  const directory = mkdtempSync(join(tmpdir(), 'etcd-ts-lock-'));
  const path = join(directory, 'db');
  closeSync(openSync(path, 'w'));
  try {
    await run(path);
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

function tryLock(path: string): LockResult {
  const fd = openSync(path, 'r+');
  const result = lockDescriptorNow(fd, path);
  closeSync(fd);
  return result;
}

/** Returns the exit status, which is 1 if the lock is held. macOS has perl, but no flock program. */
function lockInOtherProgram(path: string): number | null {
  const script = 'open(my $db, "<", shift) or exit 2; exit(flock($db, LOCK_EX | LOCK_NB) ? 0 : 1)';
  return spawnSync('perl', ['-MFcntl=:flock', '-e', script, path]).status;
}

test('another process is kept out, and kill -9 frees the lock', () =>
  withDb(async (path) => {
    const child = spawn(process.execPath, ['--input-type=module', '-e', HOLDER, path], {
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    const said = await new Promise<string>((heard) => {
      child.stdout.once('data', (bytes: Buffer) => heard(bytes.toString().trim()));
    });
    assert.equal(said, 'locked');
    assert.equal(tryLock(path), 'busy');
    const exited = new Promise<void>((heard) => child.once('exit', () => heard()));
    child.kill('SIGKILL');
    await exited;
    assert.equal(tryLock(path), 'locked');
  }));

test('our lock keeps out the flock that other programs take', () =>
  withDb((path) => {
    const fd = openSync(path, 'r+');
    assert.equal(lockDescriptorNow(fd, path), 'locked');
    // A child started later inherits nothing that would keep the lock alive.
    assert.equal(lockInOtherProgram(path), 1);
    closeSync(fd);
    assert.equal(lockInOtherProgram(path), 0);
  }));

const MISSING = { command: 'no-such-program', args: [] };
const FAILING = { command: process.execPath, args: ['-e', 'process.exit(66)'] };
const PERL_ONLY = LOCKERS.slice(1);

test('perl alone locks, and tells a held lock from a failure', () =>
  withDb((path) => {
    const [first, second] = [openSync(path, 'r+'), openSync(path, 'r+')];
    assert.equal(lockDescriptorNow(first, path, [MISSING, ...PERL_ONLY]), 'locked');
    assert.equal(lockDescriptorNow(second, path, PERL_ONLY), 'busy');
    assert.equal(tryLock(path), 'busy');
    closeSync(first);
    closeSync(second);
  }));

test('no program to lock with is told apart from one that fails', () =>
  withDb((path) => {
    const fd = openSync(path, 'r+');
    assert.equal(lockDescriptorNow(fd, path, [MISSING]), 'unsupported');
    assert.throws(() => lockDescriptorNow(fd, path, [FAILING]), { code: 'ENOLCK' });
    assert.equal(lockDescriptorNow(fd, path, [FAILING, ...LOCKERS]), 'locked');
    closeSync(fd);
  }));

test('the lock that answers later goes through the same programs', () =>
  withDb(async (path) => {
    const fd = openSync(path, 'r+');
    function answerOf(lockers: typeof LOCKERS): Promise<[DiskError | undefined, LockResult]> {
      return new Promise((heard) => {
        lockDescriptor(fd, path, (error, result) => heard([error, result]), lockers);
      });
    }
    assert.deepEqual(await answerOf([MISSING]), [undefined, 'unsupported']);
    assert.equal((await answerOf([MISSING, FAILING]))[0]?.code, 'ENOLCK');
    assert.deepEqual(await answerOf([MISSING, FAILING, ...LOCKERS]), [undefined, 'locked']);
    assert.equal(tryLock(path), 'busy');
    closeSync(fd);
    assert.equal(tryLock(path), 'locked');
  }));
