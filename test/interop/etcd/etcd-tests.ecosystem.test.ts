// etcd's own end-to-end tests on our server, etcdctl and etcdutl: a choice of the quick ones, of what
// no other test here asks. `npm run etcd-tests` runs all of them.

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { type EtcdTest, TestBed } from './etcd-tests/test-bed.js';
import { ENVIRONMENTS, runTests } from './etcd-tests/tests.js';
import { findOracles, OUR_ETCD, ROOT, skipWithout } from '../../harness/oracles.js';

const CHOSEN = [
  'TestBootstrapDefragFlag',
  'TestClusterOf1UsingV3Discovery_1endpoint',
  'TestCompactHashCheckDetectCorruptionInterruptWithFeatureGate',
  'TestConnectionRejectMessage',
  'TestCtlV3AuthAndWatchJWT',
  'TestCtlV3Elect',
  'TestCtlV3RoleAddTimeout',
  'TestCurlWatchIssue19509',
  'TestDeleteEventDrop_Issue18089',
  'TestEtcdAdvertiseClientUnix',
  'TestEtcdDeprecatedFlags',
  'TestEtcdExampleConfig',
  'TestEtcdPeerCNAuth',
  'TestEtcdPeerMultiCNAuth',
  'TestEtcdTLSVersion',
  'TestEtcdUnixPeers',
  'TestForceNewCluster_BackendConsistentIndexAheadOfWAL',
  'TestGrpcProxyTLSVersions',
  'TestGrpcproxyAndCommonName',
  'TestGrpcproxyAndListenCipherSuite',
  'TestMixVersionsSnapshotByMockingPartition/CurrentVersion',
  'TestNoMetricsMissing/basic_metrics_of_1_member_cluster',
  'TestServerJsonLogging',
  'TestSnapshotCatchupEntriesFlag',
  'TestStartWatcherFromCompactedRevision',
  'TestTxnRangeConsistency',
  'TestV2DeprecationEnforceDefaultValue',
  'TestV2DeprecationNotYet',
  'TestWatchWithLowPermissionUser',
];

const oracles = findOracles();

test("etcd's own tests pass", { skip: skipWithout(oracles) }, async (t) => {
  const bed = new TestBed({
    etcd: OUR_ETCD,
    etcdctl: join(ROOT, 'bin', 'etcdctl'),
    etcdutl: join(ROOT, 'bin', 'etcdutl'),
    // One test looks whether it is there, and does not start it.
    'etcd-last-release': oracles?.etcd ?? '',
  });
  t.after(() => bed.close());
  bed.build(['e2e', 'common']);
  const tests = CHOSEN.map((name): EtcdTest => ({ package: 'e2e', name, env: ENVIRONMENTS[name] }));
  tests.push({ package: 'common', name: 'TestAlarm' });
  const report = (): void => undefined;
  const outcomes = await runTests(bed, tests, { atOnce: 2, report });
  // They have only seconds for what they do: what fails beside others has to pass alone.
  const busy = outcomes.filter(({ verdict }) => verdict === 'failed').map((one) => one.test);
  const alone = await runTests(bed, busy, { atOnce: 1, report });
  const last = [...outcomes.filter(({ verdict }) => verdict !== 'failed'), ...alone];
  const others = last.filter(({ verdict }) => verdict !== 'passed');
  assert.deepEqual(others, [], `what they have said lies in ${bed.logs}`);
  console.log(`etcd's own tests: ran ${outcomes.length} of ${tests.length}`);
});
