// Test files that take too long for `npm test`, although their folders are part of it.
// `npm test -- --slow` runs them.

const SLOW_TESTS = new Set([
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
  'test/e2e/storage/backup-advice',
  'test/e2e/storage/bad-database',
  'test/e2e/bad-input/bad-gateway',
  'test/e2e/bad-input/bad-http',
  'test/e2e/storage/bad-log',
  'test/e2e/storage/broken-save',
  'test/e2e/tls/certificates',
  'test/e2e/tls/certs-dir',
  'test/e2e/client/client-arguments',
  'test/e2e/programs/init-daemon',
  'test/e2e/programs/command-line',
  'test/e2e/programs/etcdctl',
  'test/e2e/programs/explanations',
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
  'test/simulation/half-alive',
  'test/simulation/peer-connections',
  'test/simulation/leases',
  'test/simulation/migration-continuity',
  'test/simulation/one-member',
  'test/simulation/proxy-watches',
  'test/simulation/recipes',
  'test/simulation/seed-blocks',
  'tools/api-page',
  'tools/testing/commands',
]);

/** @param {string} file A built test file, relative to the checkout. */
export function isSlow(file) {
  return SLOW_TESTS.has(file.replaceAll('\\', '/').replace(/^dist\/|\.test\.js$/g, ''));
}

/** @param {string} file */
export function isQuick(file) {
  return !isSlow(file);
}
