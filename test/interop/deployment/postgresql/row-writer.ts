// Inserts numbered rows into whichever node is the primary, and records which were committed.

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { promisify } from 'node:util';
import { until } from '../../../harness/eventually.js';
import { type DatabaseNode, POSTGRESQL_BIN } from './database-node.js';

export class RowWriter {
  readonly failures: string[] = [];
  readonly committed: number[] = [];
  private readonly url: string;

  constructor(nodes: readonly DatabaseNode[]) {
    const hosts = nodes.map(({ address }) => address).join();
    this.url = `postgresql://postgres@${hosts}/postgres?target_session_attrs=read-write`;
  }

  async start(signal: AbortSignal): Promise<void> {
    await this.query('create table written (id integer primary key)');
    void this.write(signal);
  }

  /** Waits for one more commit first. */
  async assertNoRowLost(): Promise<void> {
    const count = this.committed.length;
    await until(() => this.committed.length > count);
    const expected = [...this.committed];
    const stored = new Set((await this.query('select id from written')).split('\n'));
    assert.deepEqual(
      expected.filter((id) => !stored.has(String(id))),
      [],
    );
  }

  private async write(signal: AbortSignal): Promise<void> {
    for (let id = 1; !signal.aborted; id += 1) {
      try {
        await this.query(`insert into written values (${id})`);
        this.committed.push(id);
      } catch (error) {
        this.failures.push(error.message);
      }
      await pause(200);
    }
  }

  private async query(sql: string): Promise<string> {
    const args = ['--no-psqlrc', '--no-align', '--tuples-only', '--command', sql, this.url];
    return (await promisify(execFile)(join(POSTGRESQL_BIN, 'psql'), args, { env: {} })).stdout;
  }
}
