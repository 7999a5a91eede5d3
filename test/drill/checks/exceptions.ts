// Where a rule deliberately does not apply, and why.

export interface Signature {
  readonly name: string;
  /** Matches "rule N, KIND: DETAIL". */
  readonly violation: RegExp;
  /** Each must match one of the run's facts; see `factsOf` in run.ts. */
  readonly facts?: readonly RegExp[];
  readonly reason: string;
}

/** A run that meets one of these ends there, and is counted in the report. */
export const EXCEPTIONS: readonly Signature[] = [
  {
    name: 'the old majority still runs',
    violation: /^rule 1, split/,
    facts: [/^the old majority runs/, /^members of different histories/],
    reason:
      'The manual forbids a restore or --force-new-cluster while a majority runs or may start again. The two groups need not ever contact each other.',
  },
  {
    name: 'the removed first member of a grown cluster bootstraps again',
    violation: /^rule 1, split/,
    facts: [/^grown$/, /^a removed member started without data$/],
    reason:
      'The manual forbids it. Its flags name no peer and no peer dials a removed member, so nothing tells it from a new cluster.',
  },
  {
    name: 'Go etcd restarts with --force-new-cluster',
    violation: /^rule (1, split|2, lost|3, stuck)/,
    facts: [/^release go restarted with --force-new-cluster$/],
    reason: 'Go etcd forces a new cluster at every start with the flag, and cannot be changed.',
  },
  {
    name: 'Go etcd mixes members that were not restored from the same file',
    violation: /^rule 1, (diverged|hashes)/,
    facts: [
      /^only Go etcd$/,
      /^members of different histories|restore \(wrong-file\)$/,
      /origin is restore$/,
    ],
    reason: 'Go etcd does not compare its data after a restore, and cannot be changed.',
  },
  {
    name: 'the directory of a running member is moved',
    violation: /^rule (1, (split|diverged|hashes)|2, lost)/,
    facts: [/^moved the directory of a running member$/],
    reason:
      'The member keeps writing to the files that it has open, and no command at the old path can see it. The writes are in the moved directory.',
  },
  {
    name: 'a member restarts after its directory was moved',
    violation: /^rule 4, worse than .* has this name or peer URL, but \S+ has no data/,
    facts: [/^moved the directory of a running member$/],
    reason:
      "Every release refuses that restart. The replay does not check doctor's margin, so it restarts no member there.",
  },
  {
    name: 'a start of another release is refused badly',
    violation: /^rule 3, (changed|no advice|cause not named): (?!.*\betcd(ctl|utl) [a-z-]+: )/,
    facts: [/^a member of release (go|previous)$/],
    reason: 'The messages of Go etcd and of the previous release cannot be changed.',
  },
];

/** Rule 4: deliberate refusals of a member that the drill has damaged, although a reference may keep serving. */
const DELIBERATE_OUTAGES: readonly {
  readonly outage: RegExp;
  readonly release: 'go' | 'previous';
  readonly reason: string;
}[] = [
  {
    outage: /the data directory is damaged/,
    release: 'go',
    reason: 'Go etcd has no page checksums, and serves a damaged database until it reads the page.',
  },
];

/** `damaged` are the names of the members whose files the drill has damaged so far. */
export function isDeliberate(release: string, outage: string, damaged: readonly string[]): boolean {
  const isDamaged = damaged.some((name) => outage.startsWith(`${name} `));
  return DELIBERATE_OUTAGES.some(
    (row) => row.release === release && row.outage.test(outage) && isDamaged,
  );
}

export function findSignature(
  table: readonly Signature[],
  violation: string,
  facts: readonly string[],
): Signature | undefined {
  return table.find(
    (row) =>
      row.violation.test(violation) &&
      (row.facts ?? []).every((pattern) => facts.some((fact) => pattern.test(fact))),
  );
}
