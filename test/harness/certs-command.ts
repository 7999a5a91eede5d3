// Runs the built `etcdutl certs` in a temporary directory.

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { temporaryFolder } from './folders.js';
import { ROOT } from './oracles.js';

export class Pki {
  readonly root: string;

  constructor(t: TestContext, members: string, preload = '') {
    this.root = join(temporaryFolder(t, 'certs'), 'pki');
    this.run(`init ${members}`, preload);
  }

  path(name: string): string {
    return join(this.root, name);
  }

  /** `preload` is JavaScript that runs first in the process. */
  attempt(line: string, preload = '') {
    const [command, ...rest] = line.split(' ');
    const hook = preload ? [`--import=data:text/javascript,${encodeURIComponent(preload)}`] : [];
    const args = [join(ROOT, 'bin/etcdutl'), 'certs', command, `--dir=${this.root}`, ...rest];
    return spawnSync(process.execPath, [...hook, ...args], { encoding: 'utf8' });
  }

  run(line: string, preload = ''): string {
    const { status, stdout, stderr } = this.attempt(line, preload);
    assert.equal(status, 0, stdout + stderr);
    return stdout + stderr;
  }

  fails(line: string, message: RegExp, preload = ''): void {
    const { status, stdout, stderr } = this.attempt(line, preload);
    assert.notEqual(status, 0, line);
    assert.match(stdout + stderr, message);
  }
}

export function clockShift(days: number): string {
  return `const { now } = Date; Date.now = () => now() + ${days} * 86400000;`;
}
