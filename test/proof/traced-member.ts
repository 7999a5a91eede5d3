// A server as a process under strace, from its first instruction: the same process as ever, with
// the same arguments, and a file with all calls that matter for durability.

import assert from 'node:assert/strict';
import {
  closeSync,
  existsSync,
  fstatSync,
  openSync,
  readFileSync,
  readSync,
  renameSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import type { MemberProcess } from '../harness/member-process.js';
import { temporaryFolder } from '../harness/folders.js';
import type { Life } from './sync-judge.js';
import { newMember } from '../harness/built-server.js';

const CALLS = [
  ...['execve', 'openat', 'mkdir', 'rename', 'renameat', 'renameat2', 'unlink', 'rmdir'],
  ...['unlinkat', 'pwrite64', 'pwritev', 'write', 'writev', 'sendmsg', 'sendto', 'ftruncate'],
  ...['fsync', 'fdatasync', 'io_uring_enter'],
];
/** No write of the server is longer than a group of the log with one great entry. */
const WRITE_BYTES_MAX = 2_000_000;

const TAIL_BYTES = 4096;
const END_TIMEOUT_MS = 30_000;
const POLL_MS = 20;

export class TracedMember {
  readonly member: MemberProcess;
  readonly dataDir: string;
  readonly lives: Life[] = [];
  private readonly tracePath: string;

  constructor(
    t: TestContext,
    options: {
      readonly program: readonly string[];
      readonly flags: readonly string[];
      readonly env?: Readonly<Record<string, string>>;
    },
  ) {
    const folder = temporaryFolder(t, 'traced');
    this.tracePath = join(folder, 'trace');
    this.dataDir = join(folder, 'data');
    const binary = join(folder, 'traced-etcd');
    // -D: the server stays our child, and the tracer steps aside.
    const strace =
      `strace -D -f --seccomp-bpf -ttt -yy -s ${WRITE_BYTES_MAX} -o '${this.tracePath}' ` +
      `-e trace=${CALLS.join(',')}`;
    const program = options.program.map((word) => `'${word}'`).join(' ');
    writeFileSync(binary, `#!/bin/sh\nexec ${strace} ${program} "$@"\n`, { mode: 0o755 });
    const { flags, env = {} } = options;
    this.member = newMember(t, { binary, dataDir: this.dataDir, flags, env });
  }

  /** One life: from a start to SIGKILL, with `load` in between. */
  async live<Result>(load: () => Promise<Result>): Promise<Result> {
    const databasePath = join(this.dataDir, 'member', 'snap', 'db');
    const database = existsSync(databasePath) ? readFileSync(databasePath) : undefined;
    await this.member.start();
    const { pid } = this.member;
    const result = await load();
    await this.member.kill9();
    await this.untilTraced(pid ?? 0);
    const tracePath = `${this.tracePath}-${this.lives.length}`;
    renameSync(this.tracePath, tracePath);
    this.lives.push({ tracePath, database });
    return result;
  }

  /** The tracer writes the end of the process last. */
  private async untilTraced(pid: number): Promise<void> {
    const end = new RegExp(`^${pid} +[^ ]+ \\+\\+\\+ killed by SIGKILL \\+\\+\\+$`, 'm');
    const deadlineMs = Date.now() + END_TIMEOUT_MS;
    while (!end.test(tailOf(this.tracePath))) {
      assert.ok(Date.now() < deadlineMs, 'strace never saw the end of the server');
      await new Promise((resolve) => setTimeout(resolve, POLL_MS));
    }
  }
}

function tailOf(path: string): string {
  const file = openSync(path, 'r');
  const tail = Buffer.alloc(TAIL_BYTES);
  const count = readSync(file, tail, 0, TAIL_BYTES, Math.max(fstatSync(file).size - TAIL_BYTES, 0));
  closeSync(file);
  return tail.toString('latin1', 0, count);
}
