// One row of the table of access changes: a member, the watchers of all libraries, and their checks.

import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import type { Client } from '../../../../src/client/client.js';
import { startServer } from '../../../harness/built-server.js';
import { openClient } from '../../../harness/open-client.js';
import { startProxy } from '../../../harness/proxy-process.js';
import { APP, type Change, joinTenant } from './changes.js';
import type { Library } from './libraries.js';
import type { Watcher, WatcherProgram } from './watcher-program.js';

const KEYS = ['a', 'b'];
/** A watcher with no event and no error for this long is silent. */
const SILENCE_MS = 45_000;
/** The wait for a value that must not arrive. */
const LEAK_WAIT_MS = 1500;

type Result = 'all events' | 'an error' | 'a forbidden value' | 'a gap or a repeat' | 'silence';

interface Cell extends Watcher {
  readonly name: string;
  readonly expected: Result;
  readonly keepsAccess: boolean;
}

/** With `proxyBinary`, the watchers connect through that program's gRPC proxy. */
export async function startRow(t: TestContext, change: Change, proxyBinary?: string): Promise<Row> {
  const member = await startServer(t, { flags: ['--bcrypt-cost=4', ...(change.flags ?? [])] });
  const account = { ...APP, user: 'root' };
  // The members of all rows start at once.
  const { rpc } = openClient(t, { endpoints: member.clientUrl, account, timeoutMs: 60_000 });
  for (const name of ['root', 'app']) {
    await rpc.auth.userAdd({ name, password: APP.password });
    await rpc.auth.roleAdd({ name });
    await rpc.auth.userGrantRole({ user: name, role: name });
  }
  for (const key of KEYS) await rpc.auth.roleGrantPermission({ name: 'app', perm: { key } });
  if (!change.startsWithoutAuth) await rpc.auth.authEnable();
  if (change.startsInTenant) await joinTenant(rpc);
  if (proxyBinary === undefined) return new Row(change, member.clientUrl, rpc);
  const endpoints = [member.clientUrl];
  const proxy = await startProxy(t, proxyBinary, { kind: 'grpc-proxy', endpoints });
  return new Row(change, proxy.url, rpc);
}

class Row {
  readonly change: Change;
  private readonly url: string;
  private readonly rpc: Client['rpc'];
  private readonly cells: Cell[] = [];
  private readonly written: string[] = [];

  constructor(change: Change, url: string, rpc: Client['rpc']) {
    this.change = change;
    this.url = url;
    this.rpc = rpc;
  }

  /** Opens one client with one watcher, and one with two. */
  async watch(library: Library, program: WatcherProgram): Promise<void> {
    const { outcomes, continuesIn, startsWithoutAuth } = this.change;
    const account = startsWithoutAuth && !library.logsInLater ? undefined : APP;
    for (const keys of [['a'], KEYS]) {
      for (const watcher of await program.watch(this.url, keys, account)) {
        const name = `${library.name}, watcher ${keys.indexOf(watcher.key) + 1} of ${keys.length}`;
        const outcome = outcomes[watcher.key];
        const isUnaffected =
          outcome === 'continues' || (outcome === 'resumes' && keys.length === 1);
        const continues =
          isUnaffected || (outcome !== 'ends' && continuesIn.includes(library.name));
        const expected = continues ? 'all events' : 'an error';
        this.cells.push({
          ...watcher,
          name,
          expected,
          keepsAccess: continues || outcome === 'resumes',
        });
      }
    }
  }

  async check(): Promise<void> {
    const { auth, kv, tenant } = this.rpc;
    const { startsInTenant, startsWithoutAuth } = this.change;
    const prefix = startsInTenant ? (await tenant.tenantGet({ name: 'shop' })).tenant.prefix : '';
    await this.write('before', startsWithoutAuth ? '' : prefix);
    await this.expect(() => 'all events');
    const writeWhileDenied = (...keys: string[]) => this.writeWhileDenied(keys);
    await this.change.apply({ auth, kv, tenant, writeWhileDenied });
    // The second write shows whether a watcher has outlasted the end of its neighbour.
    for (const value of ['after', 'last']) {
      await this.write(value, prefix);
      await pause(LEAK_WAIT_MS);
      await this.expect((cell) => cell.expected);
    }
  }

  private async write(value: string, prefix = ''): Promise<void> {
    this.written.push(value);
    for (const key of KEYS) await this.rpc.kv.put({ key: prefix + key, value });
  }

  private async writeWhileDenied(keys: readonly string[]): Promise<void> {
    await this.write('withheld');
    await pause(LEAK_WAIT_MS);
    for (const { name, key, reports } of this.cells) {
      if (keys.includes(key)) assert.deepEqual(reports.value, ['before'], name);
    }
  }

  /** Waits until every cell has its expected result, and otherwise lists those that do not. */
  private async expect(expectedOf: (cell: Cell) => Result): Promise<void> {
    const isWrong = (cell: Cell): boolean => this.resultOf(cell) !== expectedOf(cell);
    const deadlineMs = Date.now() + SILENCE_MS;
    while (this.cells.some(isWrong) && Date.now() < deadlineMs) await pause(100);
    const lines = this.cells.filter(isWrong).map((cell) => {
      const reports = JSON.stringify(cell.reports).slice(0, 300);
      return `${cell.name}: ${this.resultOf(cell)} instead of ${expectedOf(cell)}: ${reports}`;
    });
    assert.ok(lines.length === 0, lines.join('\n'));
  }

  private resultOf({ reports, keepsAccess }: Cell): Result {
    const { value: values, error, disconnected } = reports;
    if (values.length > 1 && !keepsAccess) return 'a forbidden value';
    if (values.some((value, index) => value !== this.written[index])) return 'a gap or a repeat';
    if (error.length > 0 || disconnected.length > 0) return 'an error';
    return values.length === this.written.length ? 'all events' : 'silence';
  }
}
