// The cases of `npm run drill -- --states`, in a fixed order.
//
// Members of one role are interchangeable, and a quorum of three is a pair. So a case gives one state to
// a single member and one to the rest, or three different states of which one is current.

export type Topology = 'three' | 'grown' | 'replica';
type Restore = `${'recent' | 'old'}${'' | '-alone'}`;
/** `image` was taken while the member ran. `other` was restored from the old snapshot, and has served since. */
export type Files = 'current' | 'image' | 'cold-image' | 'replaced' | 'other' | Restore;
export type Start = 'usual' | 'existing' | 'force' | 'join';

export interface MemberState {
  /** Undefined for an empty directory. */
  readonly files?: Files;
  /** Replaces the database of `files`. */
  readonly database?: Files;
  readonly start: Start;
  /** It has never stopped. */
  readonly isRunning?: boolean;
}

/** It starts on a further machine, after the members that are not late. */
export interface CopyState {
  /** The position of its original. */
  readonly of: number;
  readonly files: 'current' | 'image';
  /** It is stopped between two starts. `same-urls` advertises the peer URL of the original. */
  readonly starts: readonly ('own-urls' | 'same-urls' | 'force')[];
}

export interface Cluster {
  readonly topology: Topology;
  /** The first member has been replaced once, so its flags no longer give its ID. */
  readonly wasReplaced: boolean;
  readonly isCompacted: boolean;
}

export interface Case extends Cluster {
  readonly members: readonly MemberState[];
  /** The positions of the members that start much later than the rest. */
  readonly late: readonly number[];
  /** Until then, the rest receives more writes than the cluster ever had. */
  readonly isLonger: boolean;
  readonly copy?: CopyState;
}

const usual = (files?: Files): MemberState => ({ files, start: 'usual' });
const forced = (files: Files): MemberState => ({ files, start: 'force' });
const RUNNING: MemberState = { files: 'current', start: 'usual', isRunning: true };
const STOPPED = usual('current');
const CURRENT = [RUNNING, STOPPED, forced('current')];
const EMPTY: readonly MemberState[] = [usual(), { start: 'existing' }, { start: 'join' }];
const IMAGES = [usual('image'), usual('cold-image'), forced('image')];
const RESTORED = [usual('recent'), usual('old'), forced('old')];
const ALONE = [usual('recent-alone'), usual('old-alone')];
const MIXABLE: readonly Files[] = ['current', 'image', 'old', 'other'];
const MIXED = MIXABLE.flatMap((files) =>
  MIXABLE.filter((one) => one !== files).map((database) => ({ ...usual(files), database })),
);

type Pair = readonly [single: MemberState, rest: MemberState];

function cross(singles: readonly MemberState[], rests: readonly MemberState[]): Pair[] {
  return singles.flatMap((single) => rests.map((rest): Pair => [single, rest]));
}

function pairsOf({ topology, wasReplaced }: Cluster): Pair[] {
  if (wasReplaced)
    return cross([usual(), usual('replaced'), forced('replaced'), ...ALONE], CURRENT);
  if (topology === 'replica') {
    return [
      ...cross([...CURRENT, usual(), ...IMAGES, ...ALONE], CURRENT),
      ...cross(CURRENT, [usual(), { start: 'join' }, ...IMAGES]),
    ];
  }
  const lost = [...EMPTY, ...IMAGES, ...RESTORED];
  return [
    ...cross([...CURRENT, ...lost, ...ALONE], CURRENT),
    ...cross(CURRENT, lost),
    ...cross([...EMPTY, ...RESTORED, usual('image'), usual('other')], [usual('old')]),
    ...cross([usual('old')], [...EMPTY, usual('other')]),
  ];
}

/** The states of all members, and the groups of them that may start late. */
function* layoutsOf(cluster: Cluster): Generator<readonly [MemberState[], number[][]]> {
  const { topology, wasReplaced } = cluster;
  const all = topology === 'replica' ? [0, 1] : [0, 1, 2];
  // Only in a grown cluster does the first member differ from the others.
  const singles = topology === 'grown' && !wasReplaced ? [0, 2] : [0];
  for (const [single, rest] of pairsOf(cluster)) {
    for (const at of single === rest ? [0] : singles) {
      const members = all.map((position) => (position === at ? single : rest));
      yield [members, [[], [at], all.filter((position) => position !== at)]];
    }
  }
  if (wasReplaced) return;
  const others = all.slice(1);
  for (const mixed of MIXED)
    yield [
      [mixed, ...others.map(() => STOPPED)],
      [[], others],
    ];
  if (topology !== 'three') return;
  const [empty, old, image] = [usual(), usual('old'), usual('image')];
  for (const two of [
    [empty, old],
    [empty, image],
    [old, image],
  ])
    for (const current of [RUNNING, STOPPED])
      yield [
        [current, ...two],
        [[], [0], [1], [2]],
      ];
}

function* casesOf(cluster: Cluster): Generator<Case> {
  for (const [members, lateGroups] of layoutsOf(cluster)) {
    for (const late of lateGroups) {
      if (late.some((at) => members[at].isRunning)) continue;
      yield { ...cluster, members, late, isLonger: false };
      const early = members.filter((_, at) => !late.includes(at));
      if (late.length > 0 && mayFork(cluster, early))
        yield { ...cluster, members, late, isLonger: true };
    }
  }
}

/** Whether these members could serve a history of their own. */
function mayFork({ topology }: Cluster, early: readonly MemberState[]): boolean {
  if (
    early.every(
      ({ files, database, start }) => files === 'current' && !database && start === 'usual',
    )
  )
    return false;
  const isAlone = ({ files, start }: MemberState): boolean =>
    start === 'force' || (files?.endsWith('alone') ?? (topology === 'grown' && start === 'usual'));
  return topology === 'replica' || early.length > 1 || early.some(isAlone);
}

const COPY_STARTS: readonly CopyState['starts'][] = [
  ['own-urls'],
  ['same-urls'],
  ['force'],
  ['own-urls', 'force'],
];

/** Every member is copied, because one of them leads. Either all run, or the original or the rest is late. */
function* copyCasesOf(cluster: Cluster): Generator<Case> {
  if (cluster.wasReplaced || cluster.topology === 'grown') return;
  const all = cluster.topology === 'replica' ? [0, 1] : [0, 1, 2];
  for (const of of all) {
    for (const late of [[], [of], all.filter((at) => at !== of)]) {
      const members = all.map((at) => (late.includes(at) ? STOPPED : RUNNING));
      for (const files of ['current', 'image'] as const)
        for (const starts of COPY_STARTS)
          yield { ...cluster, members, late, isLonger: false, copy: { of, files, starts } };
    }
  }
}

const CLUSTERS: readonly Cluster[] = (['three', 'grown', 'replica'] as const).flatMap((topology) =>
  (topology === 'replica' ? [false] : [false, true]).flatMap((wasReplaced) =>
    [false, true].map((isCompacted) => ({ topology, wasReplaced, isCompacted })),
  ),
);

export const CASES: readonly Case[] = [
  ...CLUSTERS.flatMap((cluster) => [...casesOf(cluster)]),
  ...CLUSTERS.flatMap((cluster) => [...copyCasesOf(cluster)]),
];

function filesOf({ topology, wasReplaced, isCompacted, members }: Case): string {
  const files = members.map((one) => [one.files, one.database, one.isRunning]);
  return [topology, wasReplaced, isCompacted, files].join();
}

const FIRST_CASES = new Map(CASES.toReversed().map((one) => [filesOf(one), one]));

/** Many cases differ only in flags and start times. */
export function isFirstWithItsFiles(one: Case): boolean {
  return FIRST_CASES.get(filesOf(one)) === one;
}

export function hasOneHistory({ members }: Case): boolean {
  const unrestored = [undefined, 'current', 'image', 'cold-image', 'replaced'];
  return members.every(({ files, database }) => !database && unrestored.includes(files));
}

export function describeCase(one: Case): string {
  const members = one.members.map(({ files = 'empty', database, start, isRunning }, at) => {
    const state = isRunning ? 'running' : files + (database ? ` with the db of ${database}` : '');
    const flags = start === 'usual' ? '' : ` +${start}`;
    return `${'abc'[at]}: ${state}${flags}${one.late.includes(at) ? ', late' : ''}`;
  });
  const { copy } = one;
  if (copy) members.push(`copy of ${'abc'[copy.of]}: ${copy.files} +${copy.starts.join(' +')}`);
  const traits = [
    one.topology,
    one.wasReplaced && 'a was replaced',
    one.isCompacted && 'compacted',
    one.isLonger && 'longer',
  ];
  return `${traits.filter(Boolean).join(', ')}; ${members.join('; ')}`;
}
