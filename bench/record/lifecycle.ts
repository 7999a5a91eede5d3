// The published scenarios with the life of a large database. Each step reports its time, its peak memory
// and the longest wait of a client that keeps writing. They need 2.5 times the database in disk space.

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Client } from '../../src/client/client.js';
import type { Figures } from '../load/figures-table.js';
import {
  catchUpSeconds,
  FLAGS,
  fill,
  keysOf,
  OBJECT,
  patientClient,
  TIMEOUT_MS,
  timeMs,
} from '../load/large-database.js';
import { memoryBytes } from '../load/process-figures.js';
import { ServerProcess } from '../load/server-process.js';
import { ANONYMOUS, type Context, eachRound, type Rows, type Scenario } from './scenario.js';

const INTERVAL_MS = 50;

class Lifecycle {
  private readonly context: Context;
  private readonly member: ServerProcess;
  private readonly client: Client;
  /** The process whose memory is sampled. */
  private subject: { readonly pid?: number | undefined };

  constructor(context: Context, member: ServerProcess) {
    this.context = context;
    this.member = member;
    this.subject = member;
    this.client = patientClient(member);
  }

  async run(keys: number): Promise<Rows> {
    const { member, client } = this;
    const rows: Rows = {};
    await using filler = patientClient(member);
    const record = (step: string, figures: Figures): void => {
      rows[step] = figures;
      // The table follows much later, and not at all if a step fails.
      console.log(`  ${member.kind.name}, ${step}: ${JSON.stringify(figures)}`);
    };
    record('fill', await this.besideWriter(() => fill(filler, keys, OBJECT)));
    await fill(filler, Math.ceil(keys / 20), OBJECT);
    const { revision } = await client.kv.put('writer', '');
    const compact = (): Promise<unknown> => client.kv.compact(revision, { physical: true });
    record('compaction', await this.besideWriter(compact));
    record('defragmentation', await this.besideWriter(() => client.rpc.maintenance.defragment({})));
    record('new member', await this.addMember());
    await member.kill9();
    record('restart after `kill -9`', await this.measure(() => this.start()));
    await member.kill9();
    member.evictDatabase();
    // These caches of etcd-ts are not synced.
    for (const name of ['index', 'checksums'])
      rmSync(join(member.dataDir, 'member', name), { recursive: true, force: true });
    record('restart after a power loss', await this.measure(() => this.start()));
    record('restore', await this.restore());
    await using reader = patientClient(member);
    assert.equal(await reader.kv.count({ prefix: '/registry/' }), keys);
    client.close();
    await member.kill9();
    return rows;
  }

  private async addMember(): Promise<Figures> {
    let seconds = 0;
    const figures = await this.besideWriter(async () => {
      seconds = await catchUpSeconds(this.member, this.client, (learner) => {
        this.subject = learner;
      });
    }, {});
    return { ...figures, 'time, s': seconds };
  }

  /** Until its first write. */
  private async start(): Promise<void> {
    const started = this.member.timedStart(TIMEOUT_MS);
    this.subject = this.member;
    await started;
    await using client = patientClient(this.member);
    await client.kv.put('writer', '');
  }

  private async restore(): Promise<Figures> {
    const { member, context } = this;
    const snapshot = join(context.folder, 'snapshot.db');
    await this.runProgram(
      'etcdctl',
      `--endpoints=${member.clientUrl}`,
      'snapshot',
      'save',
      snapshot,
    );
    await member.kill9();
    rmSync(member.dataDir, { recursive: true });
    return this.measure(async () => {
      await this.runProgram(
        'etcdutl',
        'snapshot',
        'restore',
        snapshot,
        `--data-dir=${member.dataDir}`,
      );
      await this.start();
    });
  }

  private async runProgram(name: string, ...args: string[]): Promise<void> {
    const [program, ...leading] = this.context.etcdctl.map((word) =>
      word.replace(/etcdctl$/, name),
    );
    const child = spawn(program, [...leading, ...args], { stdio: 'ignore' });
    this.subject = child;
    assert.deepEqual(await once(child, 'exit'), [0, null], name);
  }

  private async besideWriter(
    step: () => Promise<unknown>,
    subject = this.subject,
  ): Promise<Figures> {
    this.subject = subject;
    let isOver = false;
    let longestMs = 0;
    const put = (): Promise<unknown> => this.client.kv.put('writer', '').catch(put);
    const write = async (): Promise<void> => {
      for (; !isOver; await sleep(INTERVAL_MS)) longestMs = Math.max(longestMs, await timeMs(put));
    };
    const writing = write();
    const figures = await this.measure(step);
    isOver = true;
    await writing;
    return { ...figures, 'longest put, ms': longestMs };
  }

  private async measure(step: () => Promise<unknown>): Promise<Figures> {
    let peakBytes = 0;
    const sample = (): void => {
      try {
        peakBytes = Math.max(peakBytes, memoryBytes(Number(this.subject.pid), 'RssAnon'));
      } catch {
        // The process has not started yet, or has exited.
      }
    };
    const sampler = setInterval(sample, INTERVAL_MS);
    const tookMs = await timeMs(step).finally(() => clearInterval(sampler));
    sample();
    assert.ok(peakBytes > 0, 'the memory was never sampled');
    return { 'time, s': tookMs / 1000, [ANONYMOUS]: peakBytes / 2 ** 20 };
  }
}

export function lifecycle(gibibytes: number): Scenario {
  return {
    seconds: { round: 100 * gibibytes },
    isLong: true,
    setUp: eachRound(async (context) => {
      const member = new ServerProcess(context.kind, context.folder, { flags: FLAGS });
      await member.timedStart();
      const keys = context.scaled(keysOf(gibibytes));
      const rows = Object.entries(await new Lifecycle(context, member).run(keys));
      return Object.fromEntries(
        rows.map(([step, figures]) => [`${gibibytes} GiB: ${step}`, figures]),
      );
    }),
  };
}
