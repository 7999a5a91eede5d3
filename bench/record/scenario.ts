// What a published scenario is, and the servers that it runs on.

import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { Figures } from '../load/figures-table.js';
import { memoryBytes } from '../load/process-figures.js';
import { type ServerKind, ServerProcess } from '../load/server-process.js';
import { startTlsCluster, type TlsCluster } from '../load/tls-cluster.js';

/** One of the two implementations or builds that are compared. */
export interface Side {
  readonly kind: ServerKind;
  readonly etcdctl: readonly string[];
}

export interface Context extends Side {
  readonly folder: string;
  /** Applies --scale to a number of requests, keys or milliseconds. */
  scaled(count: number): number;
}

/** By the label of the published row. */
export type Rows = Record<string, Figures>;

export interface Scenario {
  /** Estimates for both sides together, on two slow cores. */
  readonly seconds: { readonly setUp?: number; readonly round: number };
  /** It runs only if --rows names it, and for one round. */
  readonly isLong?: true;
  /** It measures the standalone executables, which the packages ship. */
  readonly isStandalone?: true;
  /** Returns the function that measures one round. Its servers end with the scenario's process. */
  setUp(context: Context): Promise<() => Promise<Rows>>;
}

type Members = readonly { readonly pid: number | undefined }[];

export const RATE = 'requests/s';
export const ANONYMOUS = 'peak anonymous memory, MiB';
const SAMPLE_INTERVAL_MS = 50;

/** Gives each round an empty folder. */
export function eachRound(round: (context: Context) => Promise<Rows>): Scenario['setUp'] {
  return async (context) => async () => {
    const folder = mkdtempSync(join(context.folder, 'round-'));
    const rows = await round({ ...context, folder });
    rmSync(folder, { recursive: true });
    return rows;
  };
}

export function onNewMember(
  round: (member: ServerProcess, context: Context, startMs: number) => Promise<Rows>,
): Scenario['setUp'] {
  return eachRound(async (context) => {
    const member = new ServerProcess(context.kind, context.folder);
    const rows = await round(member, context, await member.timedStart());
    await member.kill9();
    return rows;
  });
}

export function onNewCluster(
  round: (cluster: TlsCluster, context: Context) => Promise<Rows>,
): Scenario['setUp'] {
  return eachRound(async (context) => {
    const cluster = await startTlsCluster(context.kind, context.folder);
    const rows = await round(cluster, context);
    await cluster.stop();
    return rows;
  });
}

export function largestMib(members: Members, field: 'VmRSS' | 'VmHWM' | 'RssAnon'): number {
  const sizes = members.map(({ pid }) => memoryBytes(pid ?? assert.fail('a member exited'), field));
  return Math.max(...sizes) / 2 ** 20;
}

/** Adds the peak anonymous memory of the largest member. The kernel keeps no such peak, so it is sampled. */
export async function withMemory(members: Members, work: () => Promise<Figures>): Promise<Figures> {
  let peakMib = 0;
  const sample = (): void => {
    peakMib = Math.max(peakMib, largestMib(members, 'RssAnon'));
  };
  const sampler = setInterval(sample, SAMPLE_INTERVAL_MS);
  const figures = await work().finally(() => clearInterval(sampler));
  sample();
  return { ...figures, [ANONYMOUS]: peakMib };
}

export function median(values: readonly number[]): number {
  const sorted = values.toSorted((a, b) => a - b);
  return (sorted[(sorted.length - 1) >> 1] + sorted[sorted.length >> 1]) / 2;
}
