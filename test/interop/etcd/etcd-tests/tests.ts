// Which of etcd's own tests there are, which of them cannot pass here, and how several run at a time.

import type { TestPackage } from './programs.js';
import type { EtcdTest, Outcome, TestBed } from './test-bed.js';

/** Those of robustness are parts of two tests: traffic of four kinds, and what was once broken. */
const SCENARIOS: readonly string[] = [
  'TestRobustnessExploratory/EtcdHighTraffic/ClusterOfSize1',
  'TestRobustnessExploratory/EtcdHighTraffic/ClusterOfSize3',
  'TestRobustnessExploratory/EtcdTrafficDeleteLeases/ClusterOfSize1',
  'TestRobustnessExploratory/EtcdTrafficDeleteLeases/ClusterOfSize3',
  'TestRobustnessExploratory/KubernetesHighTraffic/ClusterOfSize1',
  'TestRobustnessExploratory/KubernetesHighTraffic/ClusterOfSize3',
  'TestRobustnessExploratory/KubernetesLowTraffic/ClusterOfSize1',
  'TestRobustnessExploratory/KubernetesLowTraffic/ClusterOfSize3',
  // The other ones need a failpoint inside of the server.
  'TestRobustnessRegression/Issue13766',
  'TestRobustnessRegression/Issue15220',
  'TestRobustnessRegression/Issue15271',
  'TestRobustnessRegression/Issue20221',
];

interface Exception {
  readonly name: string;
  /** The program that it fails with, if that is ours. */
  readonly program: 'server' | 'ctl';
  readonly why: string;
}

/** What cannot pass with a program of ours, though that does what it should. */
export const EXCEPTIONS: readonly Exception[] = [
  {
    name: 'TestEtcdPeerLocalAddr',
    program: 'server',
    why: 'its certificates have the name of their authority: self-signed ones, says OpenSSL',
  },
  {
    name: 'TestAuthority',
    program: 'server',
    why: 'it reads what the HTTP/2 library of Go prints when it is debugged',
  },
  {
    name: 'TestCtlV3MemberAddAsLearnerWithOneMemberDown',
    program: 'server',
    why: 'it expects a learner to be rejected while one of three voters is down; see DIFFERENCES.md',
  },
  {
    name: 'TestBreakConsistentIndexNewerThanSnapshot',
    program: 'server',
    why: 'it expects a member to refuse its own older database, although the WAL has every later entry; see DIFFERENCES.md',
  },
  {
    name: 'TestEtcdHealthyWithTinySnapshotCatchupEntries',
    program: 'ctl',
    why: 'it starts etcdctl a thousand times in 30 seconds, and Node takes longer to start',
  },
  {
    name: 'TestCtlV3AuthCertCNWithWithConcurrentOperation',
    program: 'ctl',
    why: 'it starts etcdctl 400 times in 40 seconds, and Node takes longer to start',
  },
];

const WITHOUT_WAIT = { ETCD_INITIAL_CLUSTER_WAIT: 'false' };

/** What a test needs because of a difference that DIFFERENCES.md lists. It suits Go etcd too. */
export const ENVIRONMENTS: Readonly<Record<string, EtcdTest['env']>> = {
  // Its part `corrupt` kills a member right after ten puts, and damages them in the database file.
  TestHTTPLivezReadyzHandler: { ETCD_BACKEND_BATCH_INTERVAL: '100ms' },
  // They bootstrap two members, and expect the third to be rejected for its certificate.
  TestEtcdPeerCNAuth: WITHOUT_WAIT,
  TestEtcdPeerMultiCNAuth: WITHOUT_WAIT,
  TestEtcdPeerNameAuth: WITHOUT_WAIT,
};

export function testsOf(bed: TestBed, name: TestPackage): EtcdTest[] {
  const names = name === 'robustness' ? SCENARIOS : bed.names(name);
  return names.map((test) => ({ package: name, name: test, env: ENVIRONMENTS[test] }));
}

interface Run {
  readonly atOnce: number;
  /** Called for each one as it ends. */
  report(outcome: Outcome): void;
}

export async function runTests(
  bed: TestBed,
  tests: readonly EtcdTest[],
  { atOnce, report }: Run,
): Promise<Outcome[]> {
  const waiting = [...tests];
  const outcomes: Outcome[] = [];
  const lane = async (): Promise<void> => {
    for (let test = waiting.shift(); test !== undefined; test = waiting.shift()) {
      const outcome = await bed.run(test);
      outcomes.push(outcome);
      report(outcome);
    }
  };
  await Promise.all(Array.from({ length: bed.isApart ? atOnce : 1 }, lane));
  return outcomes;
}
