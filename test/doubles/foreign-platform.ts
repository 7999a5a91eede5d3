// Preloaded with --import, this makes Node on Linux follow the file system rules of the platform in
// FOREIGN_PLATFORM (`darwin` or `win32`). The Windows rules are those that Windows Node shows under
// Wine. They apply within one process, except that exclusive opens also exclude other processes.

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { resolve } from 'node:path';

const UV_FS_O_EXLOCK = 0x1000_0000;
const real = { ...fs };
const platform = process.env.FOREIGN_PLATFORM;

function failure(code: string): Error {
  return Object.assign(new Error(code), { code });
}

/** Makes both forms of a call fail with `code` where `applies` says so. */
function inject(name: string, code: string, applies: (...args: never[]) => boolean): void {
  for (const form of [name, `${name}Sync`]) {
    const original = Reflect.get(fs, form);
    Reflect.set(fs, form, (...args: never[]) => {
      if (!applies(...args)) return original(...args);
      if (form !== name) throw failure(code);
      return setImmediate(args[args.length - 1], failure(code));
    });
  }
}

function openPaths(): string[] {
  return real.readdirSync('/proc/self/fd').flatMap((fd) => {
    try {
      return [real.readlinkSync(`/proc/self/fd/${fd}`)];
    } catch {
      return [];
    }
  });
}

function canLock(fd: number): boolean {
  return (
    spawnSync('flock', ['-n', '3'], { stdio: ['ignore', 'ignore', 'ignore', fd] }).status === 0
  );
}

fs.existsSync = (path) => !String(path).startsWith('/proc/') && real.existsSync(path);
inject('readFile', 'ENOENT', (path) => String(path).startsWith('/proc/'));
fs.openSync = (path, flags, mode) => {
  assert.equal(Number(flags) & fs.constants.O_DSYNC, 0, 'O_DSYNC is not durable here');
  const isExclusive = (Number(flags) & UV_FS_O_EXLOCK) !== 0;
  if (isExclusive && openPaths().includes(resolve(String(path)))) throw failure('EBUSY');
  const fd = real.openSync(path, flags, mode);
  const mayBeHeld = isExclusive || (platform === 'win32' && String(path).endsWith('.touch'));
  if (!mayBeHeld || canLock(fd)) return fd;
  real.closeSync(fd);
  throw failure('EBUSY');
};
if (platform === 'win32') {
  inject('fsync', 'EPERM', (fd) => real.fstatSync(fd).isDirectory());
  inject('rename', 'EPERM', (from, to) =>
    openPaths().some((path) => path === resolve(to) || path.startsWith(`${resolve(from)}/`)),
  );
}
syncBuiltinESMExports();
Object.defineProperty(process, 'platform', { value: platform });
