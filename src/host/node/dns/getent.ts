// Queries the system's resolver through getent(1), outside this process.
//
// getaddrinfo cannot be canceled: while it waits for a name server, it occupies one of the few
// threads that all lookups share, and the process cannot exit. A shell starts each getent, because
// a fork of a large member blocks its event loop. The shell ends with its input, and its children
// with it, however this process ends.
//
// Only two outcomes count: a result, and "not found" after a wait for name servers. After any other,
// the caller repeats the lookup in this process.

import { type ChildProcess, spawn } from 'node:child_process';
import type { Socket } from 'node:net';
import { clearTimeout, setImmediate, setTimeout } from '../real-timers.js';
import { resolverProcess } from './resolver-process.js';

/** The words of each line that getent printed; undefined if its outcome does not count. */
type GetentDone = (rows: string[][] | undefined) => void;

/** The shortest timeout that resolv.conf can set. */
export const QUERY_TIMEOUT_MS = 1000;
const DEADLINE_MS = 60_000;
/** This query needs no name server, so it distinguishes a dead name from a getent that hangs. */
const PROBE = 'ahosts 127.0.0.1';
const PROBE_DEADLINE_MS = 2000;
/** How long a shell that has failed is not replaced. */
const PAUSE_MS = 30_000;
const IDLE_MS = 10_000;
const NO_GETENT = 127;
const [FOUND, NOT_FOUND] = ['0', '2'];
/**
 * Each response line starts with the ID of its query. The last row is getent's exit status, and the ID
 * alone ends the response. A shell exits when a fork fails, so a trap prints that line.
 */
const SCRIPT = `command -v getent >/dev/null || exit ${NO_GETENT}
while read -r id database key; do
  (
    trap 'echo "$id"' EXIT
    { getent "$database" "$key"; echo $?; } | while read -r row; do echo "$id $row"; done
  ) &
  jobs >/dev/null
done
kill -KILL -$$`;

export class Getent {
  private shell: Shell | undefined;

  /** Calls `done` later. A query does not keep the process alive. */
  query(database: 'ahosts' | 'ahostsv4' | 'hosts', key: string, done: GetentDone): void {
    const shell = /^[\w:][\w.:-]*$/.test(key) ? this.openShell() : undefined;
    if (shell === undefined) {
      setImmediate(() => done(undefined));
      return;
    }
    let isSlow = false;
    const timer = setTimeout(() => {
      isSlow = true;
      shell.query(PROBE, PROBE_DEADLINE_MS, (rows) => rows ?? shell.fail());
    }, QUERY_TIMEOUT_MS).unref();
    shell.query(`${database} ${key}`, DEADLINE_MS, (rows = []) => {
      clearTimeout(timer);
      const status = rows.pop()?.join();
      const counts = rows.length > 0 ? status === FOUND : status === NOT_FOUND && isSlow;
      done(counts ? rows : undefined);
    });
  }

  private openShell(): Shell | undefined {
    if (!resolverProcess.isAllowed || process.platform !== 'linux') return undefined;
    try {
      if (this.shell === undefined || this.shell.state === 'closed') this.shell = new Shell();
    } catch {
      // Node's permission model forbids child processes, or the process is out of descriptors.
    }
    return this.shell?.state === 'open' ? this.shell : undefined;
  }
}

class Shell {
  /** Only a closed shell may be replaced. */
  state: 'open' | 'failed' | 'closed' = 'open';
  private readonly child: ChildProcess;
  private readonly queries = new Map<string, { rows: string[][]; finish: GetentDone }>();
  private lastId = 0;
  private partialLine = '';
  private closeTimer: ReturnType<typeof setTimeout> | undefined;

  constructor() {
    const child = spawn('/bin/sh', ['-c', SCRIPT], {
      cwd: '/',
      detached: true,
      stdio: ['pipe', 'pipe', 'ignore'],
    });
    this.child = child;
    child.on('error', ({ code }: NodeJS.ErrnoException) => this.fail(code === 'ENOENT'));
    child.on('exit', (code) => this.fail(code === NO_GETENT));
    child.unref();
    // The pipes of a child process are sockets.
    const pipes = [child.stdin, child.stdout] as Socket[];
    for (const pipe of pipes) pipe.on('error', () => undefined).unref?.();
    child.stdout.setEncoding('utf8').on('data', (text: string) => this.onData(text));
  }

  /** `done` gets undefined if the response is not complete in time. */
  query(words: string, deadlineMs: number, done: GetentDone): void {
    const id = String(++this.lastId);
    const finish: GetentDone = (rows) => {
      if (!this.queries.delete(id)) return;
      clearTimeout(timer);
      if (this.queries.size === 0 && this.state === 'open') this.closeAfter(IDLE_MS);
      done(rows);
    };
    // After a pause of this process, a response that has arrived meanwhile is read first.
    const timer = setTimeout(() => setImmediate(() => finish(undefined)), deadlineMs).unref();
    clearTimeout(this.closeTimer);
    this.queries.set(id, { rows: [], finish });
    this.child.stdin?.write(`${id} ${words}\n`);
  }

  /** The failure is permanent if this system has no shell or no getent. */
  fail(isPermanent = false): void {
    if (this.state !== 'open') return;
    this.state = 'failed';
    this.child.stdin?.end();
    if (!isPermanent) this.closeAfter(PAUSE_MS);
    for (const { finish } of this.queries.values()) finish(undefined);
  }

  private onData(text: string): void {
    const lines = (this.partialLine + text).split('\n');
    this.partialLine = lines.pop() ?? '';
    for (const line of lines) {
      const [id, ...row] = line.split(/\s+/);
      const query = this.queries.get(id);
      if (row.length > 0) query?.rows.push(row);
      else query?.finish(query.rows);
    }
  }

  private closeAfter(delayMs: number): void {
    clearTimeout(this.closeTimer);
    this.closeTimer = setTimeout(() => {
      this.state = 'closed';
      this.child.stdin?.end();
    }, delayMs).unref();
  }
}
