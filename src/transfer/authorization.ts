// Decides whether evidence or the operator's flags justify what a synchronization would delete and
// overwrite. It only reads, so a refusal leaves both clusters as they were.

import { prefixRange } from '../client/calls/keys.js';
import { STATE_PREFIX } from './checkpoint.js';
import type { Plan } from './comparison.js';
import type { Continuity } from './continuity.js';
import { horizonOf } from './position.js';
import { directionOf } from './endpoint-checks.js';
import { scanKeys } from './key-scan.js';
import type { MirrorOptions } from './mirror.js';
import type { RaftSample } from './raft-mark.js';
import { needsConsent, Refusal } from './refusal.js';
import { hasReason } from '../client/calls/etcd-error.js';
import { quoteKey } from './transfer-error.js';
import { wasWrittenAt } from './witnesses.js';

export interface AuthorizationOptions extends MirrorOptions {
  readonly stateKey: string;
  readonly deletesExtra: boolean;
  /** The operator accepts the source's history as it is at the start. */
  readonly resyncs: boolean;
  /** The operator's limit for deletions that continuity does not justify. Absent: no mass deletion. */
  readonly deletesMax?: number | undefined;
}

/** The result of reading one source revision and the destination. */
export interface Inspection {
  readonly revision: number;
  /** The source's cluster ID. */
  readonly source: string;
  readonly plan: Plan;
  readonly sample: RaftSample | undefined;
  /** Absent without a position to continue. */
  readonly continuity: Continuity | undefined;
}

/** Throws a refusal unless the plan is justified. `isProven`: an earlier scan proved continuity. */
export async function authorize(
  options: AuthorizationOptions,
  inspection: Inspection,
  isProven: boolean,
): Promise<void> {
  const { plan, continuity } = inspection;
  const refusal =
    contradictionOf(options, inspection) ??
    (isProven ? undefined : await doubtOf(options, inspection));
  if (refusal !== undefined) throw refusal;
  // Release 0.2.0 stored no revision during the first copy, and left such a position after a refusal.
  const continues = continuity !== undefined && horizonOf(continuity.position) > 0;
  if (!continues && !options.resyncs) await authorizeFirstCopy(options, plan);
  if (continues && continuity.conflicts.count > 0) throw conflictOf(continuity, plan);
  authorizeDeletions(options, plan, plan.deleted - (continues ? plan.deletedOwn : 0));
}

export function contradictionOf(
  options: AuthorizationOptions,
  inspection: Inspection,
): Refusal | undefined {
  const { revision, source, plan, sample, continuity } = inspection;
  if (continuity === undefined) return undefined;
  const stored = continuity.position;
  if (stored.prefix !== options.prefix || stored.destinationPrefix !== options.destinationPrefix) {
    const prefixes = `from ${quoteKey(stored.prefix)} to ${quoteKey(stored.destinationPrefix)}`;
    const reason = `the prefixes have changed: ${quoteKey(options.stateKey)} belongs to a migration ${prefixes}`;
    return new Refusal('setup', reason, plan);
  }
  const replaced = (evidence: string, advice = ''): Refusal =>
    new Refusal(
      'history',
      `the source does not continue the stored position (${evidence}): it was restored from a backup or replaced${advice}`,
      plan,
    );
  if (source !== stored.source)
    return replaced(
      `its cluster ID is ${source}, not ${stored.source}`,
      '; a second source needs another --state-key',
    );
  if (revision < horizonOf(stored))
    return replaced(`its revision went back from ${horizonOf(stored)} to ${revision}`);
  const evidence = continuity.contradiction(sample);
  return evidence === undefined ? undefined : replaced(evidence);
}

function conflictOf({ conflicts: { count, keys } }: Continuity, plan: Plan): Refusal {
  const names = keys.map((key) => quoteKey(key)).join(', ');
  const more = count > keys.length ? ` and ${count - keys.length} more` : '';
  const reason = `another client has written ${count} destination keys that migrate would overwrite or delete: ${names}${more}. If your clients have failed over to the destination, do not run this command again`;
  return new Refusal('conflict', reason, plan);
}

async function doubtOf(
  options: MirrorOptions,
  inspection: Inspection,
): Promise<Refusal | undefined> {
  const { plan, sample, continuity } = inspection;
  if (continuity === undefined || continuity.isProven || plan.deletedOwn + plan.overwritten === 0)
    return undefined;
  const { position, anchor } = continuity;
  const missing = `it lacks the lease ${position.anchor} that migrate granted, so it was restored or re-created, or the lease has expired or was revoked`;
  const doubt =
    continuity.doubt(sample, plan) ??
    (await reusedRevision(options, continuity, inspection)) ??
    (anchor.kind === 'missing' ? missing : undefined);
  if (doubt === undefined) return undefined;
  const reason = `cannot prove that the source continues the stored position at revision ${horizonOf(position)}: ${doubt}`;
  return new Refusal('history', reason, plan);
}

/**
 * Looks outside the prefix for a key of the revision of the newest replicated write, which is gone.
 * Such a key is no evidence if the source's transactions are seen to write on both sides of the prefix.
 */
async function reusedRevision(
  { source, prefix }: MirrorOptions,
  { position, anchor }: Continuity,
  { revision, plan }: Inspection,
): Promise<string | undefined> {
  const lastWrite = position.newest?.[0]?.[2];
  if (prefix === '' || lastWrite === undefined) return undefined;
  // The source itself shows that these revisions wrote inside the prefix.
  const inside = plan.newest.flatMap(([, created, modified]) => [created, modified]);
  let doubt: string | undefined;
  try {
    for await (const kv of scanKeys(source.range, {
      ...prefixRange(''),
      revision,
      keysOnly: true,
    })) {
      if (kv.key.startsWith(prefix)) continue;
      if (inside.some((written) => wasWrittenAt(kv, written))) return undefined;
      if (wasWrittenAt(kv, lastWrite))
        doubt ??= `its revision ${lastWrite} wrote ${quoteKey(kv.key)}, and what was replicated from that revision is gone`;
    }
  } catch (error) {
    if (!hasReason(error, 'permissionDenied')) throw error;
    if (anchor.kind !== 'found')
      return 'migrate has no lease there, and this user may not read the keys outside the prefix';
  }
  return doubt;
}

async function authorizeFirstCopy(options: AuthorizationOptions, plan: Plan): Promise<void> {
  if (!plan.isDestructive) return;
  const direction = await directionOf(options, options.stateKey);
  if (direction === 'swapped') {
    const reason =
      'the source was replicated from the destination, so the endpoints may be swapped';
    throw new Refusal('swapped', reason, plan);
  }
  if (direction === 'unknown' && options.deletesExtra) {
    const reason = `cannot check whether the endpoints are swapped: the source user may not read ${quoteKey(options.stateKey)} or the keys under ${quoteKey(STATE_PREFIX)}`;
    throw new Refusal('setup', reason, plan);
  }
  if (plan.overwritten === 0 || options.deletesExtra) return;
  const reason =
    'the destination has no stored position, and some of its keys differ from those of the source';
  throw new Refusal('setup', reason, plan);
}

function authorizeDeletions(
  { deletesMax, prefix }: AuthorizationOptions,
  plan: Plan,
  deleted: number,
): void {
  if (deletesMax === undefined ? !needsConsent(deleted, plan) : deleted <= deletesMax) return;
  const cause =
    plan.sourceKeys === 0 ? `the source has no keys under ${quoteKey(prefix)}, and ` : '';
  const limit =
    deletesMax === undefined ? 'needs --max-deletes' : `exceeds --max-deletes=${deletesMax}`;
  throw new Refusal('deletions', `${cause}deleting ${deleted} destination keys ${limit}`, plan);
}
