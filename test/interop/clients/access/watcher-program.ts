// Drives a program that watches keys with one client library, and records what the library reports.
// The programs never watch again by themselves, so a watch resumes only if the library does that.
//
// Each input line opens a client with one watcher per key. The user and password may be empty:
//
//   ID URL USER PASSWORD KEY...
//
// The output lines are:
//
//   ID KEY created
//   ID KEY value VALUE
//   ID KEY progress                 A response without events; only clientv3's program reports it.
//   ID KEY error MESSAGE
//   ID KEY disconnected MESSAGE     The library reports the stream's error, and tries to resume.

import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import type { TestContext } from 'node:test';
import { until } from '../../../harness/eventually.js';

export interface WatcherCommand {
  readonly command: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
}

export interface Watcher {
  readonly key: string;
  /** The rest of each output line, by its kind. A resumption clears `disconnected`. */
  readonly reports: Record<'created' | 'value' | 'progress' | 'error' | 'disconnected', string[]>;
}

export class WatcherProgram {
  private readonly child: ChildProcess;
  /** The watchers of each client, by its ID. */
  private readonly clients: Watcher[][] = [];
  private stderr = '';

  constructor(t: TestContext, { command: [program, ...args], env }: WatcherCommand) {
    this.child = spawn(program, args, { env: { ...process.env, ...env } });
    t.after(() => this.child.kill('SIGKILL'));
    this.child.stderr.on('data', (chunk) => {
      this.stderr = `${this.stderr}${chunk}`.slice(-4096);
    });
    createInterface({ input: this.child.stdout }).on('line', (line) => {
      const [id, key, kind, ...rest] = line.split(' ');
      const watcher = this.clients[Number(id)].find((each) => each.key === key);
      if (kind === 'created') watcher.reports.disconnected = [];
      watcher.reports[kind].push(rest.join(' '));
    });
  }

  /** Resolves when the server has created all watchers of a new client. */
  async watch(
    url: string,
    keys: readonly string[],
    account = { user: '', password: '' },
  ): Promise<Watcher[]> {
    const watchers = keys.map((key) => ({
      key,
      reports: { created: [], value: [], progress: [], error: [], disconnected: [] },
    }));
    const words = [this.clients.length, url, account.user, account.password, ...keys];
    this.clients.push(watchers);
    this.child.stdin.write(`${words.join(' ')}\n`);
    for (const { reports } of watchers) {
      await until(() => {
        this.assertRunning();
        assert.deepEqual(
          [...reports.error, ...reports.disconnected],
          [],
          this.child.spawnargs.join(' '),
        );
        return reports.created.length > 0;
      });
    }
    return watchers;
  }

  assertRunning(): void {
    assert.equal(this.child.exitCode ?? this.child.signalCode, null, this.stderr);
  }
}
