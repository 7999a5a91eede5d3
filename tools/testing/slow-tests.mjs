// Test files that take too long for `npm test`, although their folders are part of it.
// `npm test -- --slow` runs them. It runs the extended tests last, and CI omits those on a slow machine.

const SLOW_TESTS = new Set([
  'src/api/traffic/meter',
  'src/auth/key-ranges',
  'src/console/data/level',
  'src/host/node/node-host',
  'src/host/node/tls/tls-peer',
  'src/lease/lessor',
  'src/mvcc/index/key-index',
  'src/storage/wal/wal-replay',
  'src/wire/http2/hostile',
  'test/e2e/bad-input/abuse',
  'test/e2e/storage/backup',
  'test/e2e/storage/bad-database',
  'test/e2e/bad-input/bad-gateway',
  'test/e2e/bad-input/bad-http',
  'test/e2e/storage/bad-log',
  'test/e2e/storage/broken-save',
  'test/e2e/tls/certificate-life',
  'test/e2e/tls/certificates',
  'test/e2e/tls/certs-dir',
  'test/e2e/client/client-arguments',
  'test/e2e/programs/init-daemon',
  'test/e2e/programs/command-line',
  'test/e2e/programs/etcdctl',
  'test/e2e/programs/etcdctl-proxy',
  'test/e2e/programs/every-command',
  'test/e2e/programs/explanations',
  'test/e2e/programs/key-reading',
  'test/e2e/storage/failing-disk',
  'test/e2e/storage/foreign-directory',
  'test/e2e/client/faults',
  'test/e2e/client/leases',
  'test/e2e/client/v2-shared-path',
  'test/e2e/client/v2-api',
  'test/e2e/storage/maintenance',
  'test/e2e/bad-input/peer-port',
  'test/e2e/client/progress',
  'test/e2e/bad-input/request-costs',
  'test/e2e/programs/scripts',
  'test/e2e/programs/signals',
  'test/e2e/tls/tls',
  'test/e2e/storage/torn-log',
  'test/e2e/programs/tracing',
  'test/e2e/bad-input/unread-answers',
  'test/e2e/bad-input/waits',
  'test/scenarios/auth-under-traffic',
  'test/scenarios/cluster-over-bytes',
  'test/scenarios/cluster-snapshot',
  'test/scenarios/corruption',
  'test/scenarios/defragment',
  'test/scenarios/index-checkpoint',
  'test/scenarios/lease-flood',
  'test/scenarios/proxy',
  'test/scenarios/proxy-watch',
  'test/scenarios/raft-safety',
  'test/scenarios/stm',
  'test/simulation/backup-disasters',
  'test/simulation/backup-soundness',
  'test/simulation/cluster',
  'test/simulation/failover',
  'test/simulation/repair',
  'test/simulation/half-alive',
  'test/simulation/harm',
  'test/simulation/stalled-member',
  'test/simulation/peer-connections',
  'test/simulation/leases',
  'test/simulation/migration-continuity',
  'test/simulation/one-member',
  'test/simulation/proxy-watches',
  'test/simulation/recipes',
  'test/simulation/seed-blocks',
  'test/simulation/top',
  'tools/api-page',
  'tools/testing/commands',
]);

/** A third of CI's processor time: the longest files of areas that other tests cover too. */
const EXTENDED_TESTS = new Set([
  'test/big/big-things',
  'test/big/small-heap',
  'test/clusters/walk',
  'test/drill/findings/real/hosts',
  'test/e2e/bad-input/request-costs',
  'test/e2e/programs/every-command',
  'test/interop/clients/client-suite',
  'test/interop/deployment/backup-s3',
  'test/interop/deployment/helm/helm-auth',
  'test/interop/deployment/helm/helm-cluster',
  'test/interop/deployment/image',
  'test/interop/etcd/certificate-chains',
  'test/interop/etcd/commands/etcdctl-cluster',
  'test/interop/etcd/commands/options',
  'test/interop/etcd/commands/our-etcdctl',
  'test/interop/etcd/files/files',
  'test/interop/etcd/restarts',
  'test/interop/kubernetes/older-fixtures',
  'test/interop/kubernetes/restore',
  'test/interop/package/package-sources',
  'test/interop/package/package-types',
  'test/interop/package/runtimes',
  'test/interop/package/standalone',
  'test/proof/bit-rot',
  'test/simulation/leases',
  'test/simulation/migration-continuity',
  'test/simulation/repair',
  'test/simulation/seed-blocks',
  'test/sweep/crashes-odd',
  'test/sweep/faults-eio',
  'test/sweep/faults-space',
  'test/sweep/without-dsync',
]);

const nameOf = (file) => file.replaceAll('\\', '/').replace(/^dist\/|\.test\.js$/g, '');

/** @param {string} file A built test file, relative to the checkout. */
export function isSlow(file) {
  return SLOW_TESTS.has(nameOf(file));
}

/** @param {string} file */
export function isQuick(file) {
  return !isSlow(file);
}

/** @param {string} file */
export function isExtended(file) {
  return EXTENDED_TESTS.has(nameOf(file));
}
