// The five rules, as functions of what was observed.

import type { Data } from '../operator/host.js';
import type { Violation } from '../violation.js';

/** A linearizable read of all keys, after a write through every member. Each key is written once. */
export interface View {
  readonly host: string;
  readonly clusterId: string;
  readonly revision: number;
  /** The key that was written through this member, unless that failed. */
  readonly marker: string | undefined;
  readonly data: Data;
  readonly modRevisions: ReadonlyMap<string, number>;
}

/** Rule 1. `split` is two Raft groups with one cluster ID, `diverged` is one with different data. */
export function checkAgreement(views: readonly View[]): Violation | undefined {
  for (const one of views) {
    for (const other of views) {
      if (one === other || one.clusterId !== other.clusterId) continue;
      const hosts = [one.host, other.host];
      if (one.marker !== undefined && !other.data.has(one.marker)) {
        const detail = `${other.host} does not see a write through ${one.host}, although both serve cluster ${one.clusterId}`;
        return { rule: 1, kind: 'split', detail, hosts };
      }
    }
  }
  return views.flatMap((one) => views.flatMap((other) => divergence(one, other) ?? []))[0];
}

function divergence(one: View, other: View): Violation | undefined {
  if (one.clusterId !== other.clusterId) return undefined;
  for (const [key, revision] of one.modRevisions) {
    // A write that timed out may commit between the two reads.
    if (revision > other.revision && !other.data.has(key)) continue;
    const [mine, theirs] = [one, other].map((view) => describeKey(view, key));
    if (mine === theirs) continue;
    const detail = `${key} is ${mine} on ${one.host}, but ${theirs} on ${other.host}`;
    return { rule: 1, kind: 'diverged', detail, hosts: [one.host, other.host] };
  }
  return undefined;
}

function describeKey({ data, modRevisions }: View, key: string): string {
  return data.has(key) ? `"${data.get(key)}" at revision ${modRevisions.get(key)}` : 'missing';
}

/** Rule 2. */
export function checkLedger(ledger: Data, { host, data }: View): Violation | undefined {
  const lost = [...ledger].filter(([key, value]) => data.get(key) !== value);
  if (lost.length === 0) return undefined;
  const detail = `${host} lacks ${lost.length} of ${ledger.size} acknowledged writes, such as ${lost[0][0]}`;
  return { rule: 2, kind: 'lost', detail, hosts: [host] };
}

export interface DirectoryState {
  readonly fingerprint: string;
  readonly files: readonly string[];
}

/** The first half of rule 3. */
export function checkUnchanged(
  refusal: { readonly host: string; readonly message: string },
  states: { readonly before: DirectoryState; readonly after: DirectoryState },
): Violation | undefined {
  const { before, after } = states;
  if (before.fingerprint === after.fingerprint) return undefined;
  const changes = [
    ...after.files.filter((file) => !before.files.includes(file)).map((file) => `created ${file}`),
    ...before.files.filter((file) => !after.files.includes(file)).map((file) => `deleted ${file}`),
  ];
  const unnamed = before.files.length === 0 ? 'created empty directories' : 'changed its contents';
  const detail = `${refusal.host} ${changes.join(', ') || unnamed}, and refused: ${refusal.message}`;
  return { rule: 3, kind: 'changed', detail, hosts: [refusal.host] };
}

export interface StepOutcome {
  /** The units and the membership before the step. Only equal situations are compared. */
  readonly situation: string;
  /** Each member that exited or did not serve, with the reason. */
  readonly outages: readonly string[];
  /** The members whose files the drill has damaged so far. */
  readonly damaged?: readonly string[];
}

/** Rule 4. `theirs` has only the steps after which the reference served correct data. */
export function checkReference(
  release: string,
  runs: { readonly ours: readonly StepOutcome[]; readonly theirs: readonly StepOutcome[] },
): Violation | undefined {
  for (const [index, theirs] of runs.theirs.entries()) {
    const ours = runs.ours[index];
    if (ours?.situation !== theirs.situation) break;
    if (ours.outages.length === 0 || theirs.outages.length > 0) continue;
    const detail = `${release} keeps serving through step ${index + 1}, but ${ours.outages[0]}`;
    return { rule: 4, kind: `worse than ${release}`, detail, hosts: [] };
  }
  return undefined;
}

/** Rule 5, after doctor has exited with 0. `stopped` is at most as many as it said may fail. */
export function checkDoctor(observed: {
  readonly stopped: readonly string[];
  readonly notServing: readonly string[];
}): Violation | undefined {
  const { stopped, notServing } = observed;
  if (notServing.length === 0) return undefined;
  const [kind, condition] =
    stopped.length === 0 ? ['not serving', ''] : ['no margin', ` without ${stopped.join(', ')}`];
  const detail = `doctor exits with 0, but ${notServing.join(', ')} cannot serve${condition}`;
  return { rule: 5, kind, detail, hosts: notServing };
}
