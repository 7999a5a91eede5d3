// Terminates a command together with its descendants.
//
// The command stays in etcdctl's process group, so that it keeps the terminal and receives Ctrl-C.
// Its descendants are therefore found through their parent IDs.

import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';

/** The time between SIGTERM and SIGKILL. */
const GRACE_MS = 2000;
const POLL_MS = 50;

export async function terminateTree(pid: number): Promise<void> {
  if (process.platform === 'win32') {
    spawnSync('taskkill', ['/pid', String(pid), '/t', '/f'], { stdio: 'ignore' });
    return;
  }
  let tree = signalTree(new Set([pid]), 'SIGTERM');
  const deadlineMs = performance.now() + GRACE_MS;
  while (tree.size > 0 && performance.now() < deadlineMs) {
    await sleep(POLL_MS);
    tree = withDescendants(tree);
  }
  signalTree(tree, 'SIGKILL');
}

/** Stops the processes first, so that none forks between the listing and the signal. */
function signalTree(roots: ReadonlySet<number>, signal: NodeJS.Signals): Set<number> {
  const tree = new Set<number>();
  let found = [...roots];
  while (found.length > 0) {
    for (const pid of found) tree.add(pid);
    if (found.filter((pid) => send(pid, 'SIGSTOP')).length === 0) break;
    found = [...withDescendants(tree)].filter((pid) => !tree.has(pid));
  }
  for (const pid of tree) send(pid, signal);
  for (const pid of tree) send(pid, 'SIGCONT');
  return tree;
}

/** Returns false if the process has exited or belongs to another user. */
function send(pid: number, signal: NodeJS.Signals | 0): boolean {
  try {
    return process.kill(pid, signal);
  } catch {
    return false;
  }
}

/** The roots that still run, and their descendants. */
function withDescendants(roots: ReadonlySet<number>): Set<number> {
  const rows = processTable().map((row) => row.trim().split(/\s+/, 3));
  const tree = new Set([...roots].filter((pid) => send(pid, 0)));
  for (const ancestor of tree) {
    for (const [pid, , parent] of rows) if (Number(parent) === ancestor) tree.add(Number(pid));
  }
  for (const [pid, state] of rows) if (state?.startsWith('Z')) tree.delete(Number(pid));
  return tree;
}

/** One row per process, starting with its ID, its state and its parent's ID. */
function processTable(): string[] {
  if (process.platform !== 'linux') {
    const args = ['-A', '-o', 'pid=', '-o', 'state=', '-o', 'ppid='];
    return spawnSync('ps', args, { encoding: 'utf8' }).stdout?.split('\n') ?? [];
  }
  return orNone(() => readdirSync('/proc'))
    .filter((name) => /^\d+$/.test(name))
    .flatMap((pid) => orNone(() => [readFileSync(`/proc/${pid}/stat`, 'latin1')]))
    .map((stat) => stat.replace(/\(.*\)/s, ''));
}

/** A process may exit while it is listed, and a chroot may lack /proc. */
function orNone(read: () => string[]): string[] {
  try {
    return read();
  } catch {
    return [];
  }
}
