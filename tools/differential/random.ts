// The random part: thousands of requests from a seed, one after the other, each answer compared,
// and at every thousandth the hash of the whole store at several revisions and all events since.
// With callers, each is asked by somebody else.

import { Callers } from './callers.js';
import { EventLog } from './event-log.js';
import { Generator, type Known, type Question } from './generator.js';
import type { Judge, Verdict } from './judge.js';
import { Prng } from './prng.js';
import { mentions } from './rows.js';

export interface RandomResult {
  readonly ran: number;
  readonly successes: number;
  readonly hashes: number;
  readonly events: number;
}

const CHECKPOINT_EVERY = 1000;
/** Rights change so often. */
const CHANGE_EVERY = 50;
/** After this many differences the histories have parted and the rest says nothing new. */
const DIFFERENCES_MAX = 50;

export async function runRandom(
  judge: Judge,
  options: {
    readonly seed: number;
    readonly requests: number;
    readonly without?: readonly string[] | undefined;
    readonly hasCallers?: boolean;
  },
): Promise<RandomResult> {
  const known: Known = {
    revision: 1,
    compacted: -1,
    compactionSettled: true,
    leases: new Set(),
  };
  await readState(judge, known);
  const isLeftOut = (value: unknown): boolean =>
    options.without?.some((word) => mentions(value, word)) ?? false;
  const generator = new Generator(options.seed, known);
  let ran = 0;
  let successes = 0;
  let hashes = 0;
  const callers =
    options.hasCallers === true
      ? new Callers(judge, new Prng(options.seed + 1), generator)
      : undefined;
  await callers?.begin();
  const log = isLeftOut('Watch') ? undefined : new EventLog(judge, callers?.root);
  await log?.begun();
  // Go etcd stores a compaction's hash only at its end, and only if the one before had ended.
  const finishCompaction = async (): Promise<void> => {
    if (known.compactionSettled) return;
    const request = { revision: known.compacted, physical: true };
    await judge.call('random: finish the compaction', 'KV.Compact', request, callers?.root);
  };
  while (ran < options.requests) {
    const question = generator.next();
    if (isLeftOut(question)) continue;
    ran += 1;
    const isCompaction = question.method === 'KV.Compact';
    // Go etcd reads an event's previous value when it sends the event, unless it is compacted by then.
    if (isCompaction) await log?.compare(`events before random ${ran}`, known.revision);
    if (isCompaction || question.request.revision === known.compacted) await finishCompaction();
    const asker = callers?.next() ?? {};
    const verdict = await judge.call(`random ${ran}`, question.method, question.request, asker);
    learn(known, question, verdict);
    if (verdict.code === 0) successes += 1;
    if (ran % CHANGE_EVERY === 0) await callers?.change();
    if (ran % CHECKPOINT_EVERY === 0) {
      await finishCompaction();
      for (const revision of generator.checkpointRevisions()) {
        const row = `hash after random ${ran}`;
        await judge.call(row, 'Maintenance.HashKV', { revision }, callers?.root);
        hashes += 1;
      }
      await log?.compare(`events after random ${ran}`, known.revision);
    }
    if (judge.unaccepted.length > DIFFERENCES_MAX) break;
  }
  await finishCompaction();
  log?.close();
  await callers?.end();
  return { ran, successes, hashes, events: log?.events ?? 0 };
}

/** Tables may have run before: revision and compaction are asked for. */
async function readState(judge: Judge, known: Known): Promise<void> {
  const verdict = await judge.call('random: state', 'Maintenance.HashKV', {});
  const answer = verdict.messages[0];
  known.revision = Number(answer?.hash_revision ?? 1);
  known.compacted = Number(answer?.compact_revision ?? -1);
}

function learn(known: Known, question: Question, verdict: Verdict): void {
  if (verdict.code !== 0) return;
  const { request } = question;
  const header = verdict.messages.at(-1)?.header;
  if (typeof header === 'object' && !Array.isArray(header)) {
    known.revision = Math.max(known.revision, Number(header.revision ?? 0));
  }
  if (question.method === 'KV.Compact') {
    known.compacted = Number(request.revision);
    known.compactionSettled = request.physical === true;
  }
  if (question.method === 'Lease.LeaseGrant') known.leases.add(Number(request.ID));
  if (question.method === 'Lease.LeaseRevoke') known.leases.delete(Number(request.ID));
}
