// Queries the system's resolver through getent(1), outside this process.
//
// getaddrinfo cannot be canceled: while it waits for a name server, it occupies one of the few
// threads that all lookups share, and the process cannot exit. A shell starts each getent, because
// a fork of a large member blocks its event loop. The shell ends with its input, and its children
// with it, however this process ends.

import { spawn } from 'node:child_process';
import type { Socket } from 'node:net';
import { clearTimeout, setImmediate, setTimeout } from '../real-timers.js';

/** The words of each line that getent printed; undefined if it could not run. */
type GetentDone = (rows: string[][] | undefined) => void;

const NO_GETENT = 127;
const IDLE_MS = 10_000;
/** Each response line starts with the ID of its query, and the ID alone ends the response. */
const SCRIPT = `command -v getent >/dev/null || exit ${NO_GETENT}
while read -r id database key; do
  { getent "$database" "$key" | while read -r row; do echo "$id $row"; done; echo "$id"; } &
  jobs >/dev/null
done
kill -TERM -$$`;

export class Getent {
  private shell: Shell | undefined;

  /** Calls `done` later. A query does not keep the process alive. */
  query(database: 'ahosts' | 'ahostsv4' | 'hosts', key: string, done: GetentDone): void {
    if (process.platform === 'linux' && !this.shell?.isMissing && /^[\w:][\w.:-]*$/.test(key)) {
      try {
        if (!this.shell?.isOpen) this.shell = new Shell();
        this.shell.query(`${database} ${key}`, done);
        return;
      } catch {
        // Node's permission model forbids child processes, or the process is out of descriptors.
      }
    }
    setImmediate(() => done(undefined));
  }
}

class Shell {
  isOpen = true;
  /** This system has no shell or no getent. */
  isMissing = false;
  private readonly input: Socket;
  private readonly queries = new Map<string, { rows: string[][]; done: GetentDone }>();
  private lastId = 0;
  private partialLine = '';
  private idleTimer: ReturnType<typeof setTimeout> | undefined;

  constructor() {
    const child = spawn('/bin/sh', ['-c', SCRIPT], {
      cwd: '/',
      detached: true,
      stdio: ['pipe', 'pipe', 'ignore'],
    });
    child.on('error', ({ code }: NodeJS.ErrnoException) => this.onEnd(code === 'ENOENT'));
    child.on('exit', (code) => this.onEnd(code === NO_GETENT));
    child.unref();
    // The pipes of a child process are sockets.
    const pipes = [child.stdin, child.stdout] as Socket[];
    for (const pipe of pipes) pipe.on('error', () => undefined).unref?.();
    child.stdout.setEncoding('utf8').on('data', (text: string) => this.onData(text));
    this.input = pipes[0];
  }

  query(words: string, done: GetentDone): void {
    clearTimeout(this.idleTimer);
    this.queries.set(String(++this.lastId), { rows: [], done });
    this.input.write(`${this.lastId} ${words}\n`);
  }

  private onData(text: string): void {
    const lines = (this.partialLine + text).split('\n');
    this.partialLine = lines.pop() ?? '';
    for (const line of lines) {
      const [id, ...row] = line.split(/\s+/);
      const query = this.queries.get(id);
      if (row.length > 0) query?.rows.push(row);
      else if (this.queries.delete(id)) {
        if (this.queries.size === 0) this.closeWhenIdle();
        query?.done(query.rows);
      }
    }
  }

  private closeWhenIdle(): void {
    this.idleTimer = setTimeout(() => {
      this.isOpen = false;
      this.input.end();
    }, IDLE_MS).unref();
  }

  private onEnd(isMissing: boolean): void {
    this.isOpen = false;
    this.isMissing ||= isMissing;
    const unanswered = [...this.queries.values()];
    this.queries.clear();
    for (const { done } of unanswered) done(undefined);
  }
}
