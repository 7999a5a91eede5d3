// `check perf` and `check datascale`: writes to the cluster for a while, judges what it took, and
// removes what was written. Source: etcd etcdctl/ctlv3/command/check.go.

import { writeU64BigEndian } from '../../../../base/bytes.js';
import { type Client, EtcdError } from '../../../../client/client.js';
import { ExitCode, Failure } from '../../../command/failure.js';
import { bytesOf, quote } from '../../../command/go-text.js';
import { Progress } from '../../../command/progress.js';
import { explain } from '../../explain.js';
import { type Invocation, UNLIMITED } from '../../invocation.js';
import { prefixRange } from '../../../keys/key-range.js';
import { untilSignal } from '../../../command/signals.js';
import { runWorkload, type WorkloadResult } from './workload.js';

type Load = 's' | 'm' | 'l' | 'xl';

const LOADS: Readonly<Record<string, Load>> = {
  ...{ s: 's', m: 'm', l: 'l', xl: 'xl' },
  ...{ small: 's', medium: 'm', large: 'l', xLarge: 'xl' },
};

const CLIENTS: Readonly<Record<Load, number>> = { s: 50, m: 200, l: 500, xl: 1000 };
const WRITES_PER_SECOND = { s: 150, m: 1000, l: 8000, xl: 15_000 };
const KEYS = { s: 10_000, m: 100_000, l: 1_000_000, xl: 3_000_000 };

const PERF_SECONDS = 60;
const CLEANUP = { timeoutMs: 30_000 };

export async function perf(call: Invocation): Promise<void> {
  const load = loadOf(call);
  const client = await call.connect(undefined);
  const prefix = await emptyPrefix(call, client, "'");
  const endMs = performance.now() + PERF_SECONDS * 1000;
  const signal = untilSignal();
  const progress = new Progress('writing');
  const perSecond = WRITES_PER_SECOND[load];
  const result = await runWorkload({
    clients: CLIENTS[load],
    writesPerSecond: perSecond,
    isOver: () => {
      const leftSeconds = Math.ceil((endMs - performance.now()) / 1000);
      progress.tell(`${PERF_SECONDS - leftSeconds} of ${PERF_SECONDS} s`);
      return leftSeconds <= 0 || signal.aborted;
    },
    write: writer(client, prefix, { keyBytes: 256, valueBytes: 1024 }),
    wordsOf,
  });
  progress.end();
  await cleanUp(call, client, prefix);
  const { lines, isGood } = verdictOn(result, perSecond);
  for (const line of lines) call.say(line);
  if (!isGood) throw new Failure(ExitCode.error, '');
}

export async function datascale(call: Invocation): Promise<void> {
  const load = loadOf(call);
  const client = await call.connect(undefined);
  const prefix = await emptyPrefix(call, client, '');
  const [endpoint = ''] = await call.endpoints();
  const beforeBytes = await residentBytes(call, endpoint, 'before');
  const [keys, clients] = [KEYS[load], CLIENTS[load]];
  const pairs = `${keys} key-value pairs, 1024 bytes per key-value, ${clients} concurrent clients`;
  call.say(`Start data scale check for work load [${pairs}].`);
  const signal = untilSignal();
  const progress = new Progress('writing');
  let begun = 0;
  const put = writer(client, prefix, { keyBytes: 512, valueBytes: 512 });
  const { errors } = await runWorkload({
    ...{ clients, writesPerSecond: undefined, wordsOf },
    isOver: () => begun >= keys || signal.aborted,
    write: () => {
      begun++;
      progress.tell(`${begun} of ${keys}`);
      return put();
    },
  });
  progress.end();
  const usedBytes = (await residentBytes(call, endpoint, 'after')) - beforeBytes;
  await cleanUp(call, client, prefix);
  for (const line of errorLines(errors)) call.say(line);
  if (errors.size > 0) throw new Failure(ExitCode.error, '');
  call.say(`PASS: Approximate system memory used : ${(usedBytes / 2 ** 20).toFixed(2)} MB.`);
}

function loadOf(call: Invocation): Load {
  const text = call.flags.text('load');
  const load = Object.hasOwn(LOADS, text) ? LOADS[text] : undefined;
  if (load !== undefined) return load;
  throw new Failure(ExitCode.badFeature, `unknown load option ${text}`);
}

/** What is there would be deleted at the end. */
async function emptyPrefix(call: Invocation, client: Client, mark: string): Promise<string> {
  const text = call.flags.text('prefix');
  const prefix = bytesOf(text);
  const { kvs } = await client.rpc.kv.range({ ...prefixRange(prefix), limit: 1 }, call.limit);
  if (kvs.length === 0) return prefix;
  const remedy = `Delete with ${mark}etcdctl del --prefix ${text}${mark} first`;
  throw new Failure(ExitCode.invalidInput, `prefix ${quote(text)} has keys. ${remedy}`);
}

/** Keys from all over the prefix, each a new one. */
function writer(
  client: Client,
  prefix: string,
  { keyBytes, valueBytes }: { readonly keyBytes: number; readonly valueBytes: number },
): () => Promise<unknown> {
  const value = new Uint8Array(valueBytes);
  const head = new Uint8Array(8);
  return () => {
    writeU64BigEndian(head, 0, Math.floor(Math.random() * Number.MAX_SAFE_INTEGER));
    const key = prefix + Buffer.from(head).toString('latin1').padEnd(keyBytes, '\0');
    return client.rpc.kv.put({ key, value }, UNLIMITED);
  };
}

function wordsOf(error: unknown): string {
  if (error instanceof EtcdError) return explain(error);
  throw error;
}

async function cleanUp(call: Invocation, client: Client, prefix: string): Promise<void> {
  const { flags } = call;
  let revision = 0;
  try {
    const { header } = await client.rpc.kv.deleteRange(prefixRange(prefix), CLEANUP);
    revision = header?.revision ?? 0;
  } catch (error) {
    call.say(`FAIL: Cleanup failed during key deletion: ERROR(${wordsOf(error)})`);
    return;
  }
  if (flags.boolean('auto-compact')) {
    call.say(`Compacting with revision ${revision}`);
    await client.rpc.kv.compact({ revision, physical: true }, CLEANUP);
    call.say(`Compacted with revision ${revision}`);
  }
  if (!flags.boolean('auto-defrag')) return;
  for (const endpoint of await call.endpoints()) {
    call.say(`Defragmenting ${quote(endpoint)}`);
    const member = await call.connect(undefined, [endpoint]);
    await member.rpc.maintenance.defragment({}, CLEANUP);
    call.say(`Defragmented ${quote(endpoint)}`);
  }
}

export function verdictOn(
  { writesPerSecond, slowestSeconds, deviationSeconds, errors }: WorkloadResult,
  wantedPerSecond: number,
): { readonly lines: readonly string[]; readonly isGood: boolean } {
  const lines = errorLines(errors);
  let isGood = errors.size === 0;
  const judge = (holds: boolean, good: string, bad: string): void => {
    lines.push(holds ? `PASS: ${good}` : bad);
    isGood &&= holds;
  };
  const writes = `${Math.floor(writesPerSecond) + 1} writes/s`;
  const [slowest, deviation] = [slowestSeconds, deviationSeconds].map((each) => each.toFixed(6));
  judge(
    writesPerSecond / wantedPerSecond > 0.9,
    `Throughput is ${writes}`,
    `FAIL: Throughput too low: ${writes}`,
  );
  judge(
    slowestSeconds <= 0.5,
    `Slowest request took ${slowest}s`,
    `Slowest request took too long: ${slowest}s`,
  );
  judge(deviationSeconds <= 0.1, `Stddev is ${deviation}s`, `Stddev too high: ${deviation}s`);
  return { lines: [...lines, isGood ? 'PASS' : 'FAIL'], isGood };
}

function errorLines(errors: ReadonlyMap<string, number>): string[] {
  if (errors.size === 0) return [];
  const counted = [...errors].map(([words, count]) => `FAIL: ERROR(${words}) -> ${count}`);
  return ['FAIL: too many errors', ...counted];
}

/** Of the server's process, as its metrics tell it. */
async function residentBytes(
  call: Invocation,
  endpoint: string,
  when: 'before' | 'after',
): Promise<number> {
  const url = /^https?:/.test(endpoint) ? endpoint : `http://${endpoint}`;
  try {
    const text = await (await fetch(`${url}/metrics`)).text();
    const value = /^process_resident_memory_bytes (\S+)$/m.exec(text)?.[1];
    if (value !== undefined) return Number(value);
    call.say('could not find: process_resident_memory_bytes');
  } catch (error) {
    call.say(`fetch error: ${error instanceof Error ? error.message : String(error)}`);
  }
  call.say(`FAIL: Could not read process_resident_memory_bytes ${when} the put operations.`);
  throw new Failure(ExitCode.error, '');
}
