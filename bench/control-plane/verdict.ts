// Decides whether this build is worse for Kubernetes than Go etcd or the last release.
//
// One fault can fail any number of requests, so a symptom is weighed by the faults that show it.

export interface Alert {
  readonly heldSeconds: number;
  readonly hasFired: boolean;
}

export interface Observed {
  /** For each step, an entry per failed request, logged error, relist and lost leader lease. */
  readonly steps: readonly (readonly string[])[];
  readonly alerts: ReadonlyMap<string, Alert>;
}

export const RELIST = 'relists';
export const LOST_LEASE = 'lost leader leases';
/** No server can avoid it: the request was at the member when it was killed. */
const CUT_BY_KILL = 'connection to the killed member lost';

/** The steps meet these conditions on purpose, and their timing decides whether the alerts fire. */
const PROVOKED_ALERTS = ['etcdHighNumberOfLeaderChanges', 'etcdMembersDown'];

/** A smaller difference between two runs can be chance. */
const REPEATED_STEPS = 3;
const CONNECTION_ERROR =
  /error reading from server|connection (error|reset|refused)|transport is closing|broken pipe|closed network connection/;

/** An error text without the parts that differ between runs. */
export function errorKind(text: string, isKill: boolean): string {
  if (CONNECTION_ERROR.test(text)) return isKill ? CUT_BY_KILL : 'connection lost';
  const cause = /etcdserver: [\w :,-]+|(?<=desc = )[^"\\]+/.exec(text)?.[0] ?? text;
  return cause.replace(/\d+/g, 'N').trim();
}

/** The errors of etcd calls and watches in kube-apiserver's log. It cancels calls by itself, and logs failed dials. */
export function loggedErrors(log: string): string[] {
  return log
    .split('\n')
    .filter((line) => /etcdserver: |rpc error: code = (?!Canceled)|watch chan error/.test(line))
    .map((line) => line.replace(/.*watch chan error: /, ''));
}

export function stepsWith({ steps }: Observed, symptom: string): number {
  return steps.filter((step) => step.includes(symptom)).length;
}

/** A line for each way in which `build` is worse. */
export function regressions(build: Observed, others: Record<'release' | 'go', Observed>): string[] {
  const { release, go } = others;
  const symptoms = [...new Set(build.steps.flat())].flatMap((symptom) => {
    if (symptom.endsWith(CUT_BY_KILL)) return [];
    const [own, ofRelease, ofGo] = [build, release, go].map((run) => stepsWith(run, symptom));
    const isWorse =
      ofGo === 0 || own >= ofGo + REPEATED_STEPS || (ofRelease === 0 && own >= REPEATED_STEPS);
    const counts = `in ${own} steps; last release ${ofRelease}, Go etcd ${ofGo}`;
    return isWorse ? [`${symptom}: ${counts}`] : [];
  });
  return [
    ...symptoms,
    ...newAlerts(build, release, 'the last release'),
    ...newAlerts(build, go, 'Go etcd'),
  ];
}

function newAlerts(build: Observed, other: Observed, otherName: string): string[] {
  return [...build.alerts].flatMap(([name, own]) => {
    if (PROVOKED_ALERTS.includes(name)) return [];
    const { hasFired = false, heldSeconds = 0 } = other.alerts.get(name) ?? {};
    // An alert that nearly fired on the other server is no difference.
    const isNew = own.hasFired && !hasFired && 2 * heldSeconds < own.heldSeconds;
    return isNew ? [`${name} fired, and did not on ${otherName}`] : [];
  });
}
