// The manual's procedures as steps. A step is one line of a runbook: commands on one or more hosts.
//
// Production is a, b and c, of which c is stopped and lacks 20 writes. d and e are unused, and x is a clone.

export type Verb =
  | 'stop'
  | 'start'
  | 'force'
  | 'add'
  | 'replace'
  | 'join'
  | 'delete'
  | 'recover'
  | 'recover-snapshot'
  | 'clone'
  | 'move-aside'
  | 'restore'
  | 'restore-alone';

export interface Step {
  readonly verbs: readonly Verb[];
  /** Each command runs on all of them before the next begins. */
  readonly on: string;
  /** The hosts in `--endpoints`. */
  readonly through?: string;
  /** The host whose name and URLs the commands have, if they run on another one. */
  readonly meantFor?: string;
  /** A recovery gets the host's peer URL with `https` for `http`. */
  readonly mistypesUrl?: boolean;
}

export interface Procedure {
  /** What has happened before, without a mistake. */
  readonly before: readonly Step[];
  readonly steps: readonly Step[];
  /** Its watchers are documented to miss events. */
  readonly reusesRevisions?: boolean;
}

export const PRODUCTION = 'abc';

function step(verbs: string, on: string, through?: string): Step {
  return { verbs: verbs.split(' ') as Verb[], on, through };
}

const STOP_ALL = step('stop', PRODUCTION);
const QUORUM_LOSS = [step('stop', 'b')];
const JOINS = [step('stop join start', 'b', 'a'), step('stop join start', 'c', 'a')];
const RECOVERY = [STOP_ALL, step('stop recover start', 'a'), ...JOINS];

export const PROCEDURES: Readonly<Record<string, Procedure>> = {
  grow: { before: [], steps: [step('start', 'c'), step('add start', 'd', 'ab')] },
  replace: { before: [], steps: [step('stop replace start', 'c', 'ab')] },
  recover: { before: QUORUM_LOSS, steps: RECOVERY },
  restore: {
    before: [],
    steps: [
      STOP_ALL,
      ...[...PRODUCTION].map((host) => step('move-aside restore', host)),
      step('start', PRODUCTION),
    ],
  },
  'restore one member': {
    before: [],
    steps: [STOP_ALL, step('stop move-aside restore-alone start', 'a'), ...JOINS],
  },
  force: {
    before: QUORUM_LOSS,
    steps: [STOP_ALL, step('stop force', 'a'), ...JOINS],
  },
  clone: { before: [], steps: [step('clone start', 'd'), step('add start', 'e', 'd')] },
  'go back': { before: [STOP_ALL, step('recover start', 'c')], steps: RECOVERY },
  'undo a delete': {
    before: [step('delete', 'a'), STOP_ALL],
    steps: [step('stop recover-snapshot start', 'a')],
  },
  'recover the clone': {
    before: [step('join start', 'c', 'x'), step('stop join start', 'c', 'a')],
    steps: [step('stop recover start', 'x')],
  },
  'restore after a recovery': {
    before: RECOVERY,
    steps: [...PRODUCTION].map((host) => step('stop move-aside restore start', host)),
    reusesRevisions: true,
  },
};
