// Test files that take too long for `npm test`, although their folders are part of it.
// `npm run test:slow` runs them.

const SLOW_TESTS = new Set([
  'src/auth/key-ranges',
  'src/console/data/level',
  'src/host/node/node-host',
  'src/host/node/tls/tls-peer',
  'src/lease/lessor',
  'src/mvcc/index/key-index',
  'src/storage/wal/wal-replay',
  'src/wire/http2/hostile',
  'test/e2e/abuse',
  'test/e2e/backup',
  'test/e2e/backup-advice',
  'test/e2e/bad-database',
  'test/e2e/bad-gateway',
  'test/e2e/bad-http',
  'test/e2e/bad-log',
  'test/e2e/broken-save',
  'test/e2e/certificates',
  'test/e2e/client-arguments',
  'test/e2e/command-line',
  'test/e2e/etcdctl',
  'test/e2e/failing-disk',
  'test/e2e/foreign-directory',
  'test/e2e/leases',
  'test/e2e/maintenance',
  'test/e2e/packaging',
  'test/e2e/peer-port',
  'test/e2e/progress',
  'test/e2e/request-costs',
  'test/e2e/signals',
  'test/e2e/tls',
  'test/e2e/torn-log',
  'test/e2e/tracing',
  'test/e2e/unread-answers',
  'test/e2e/waits',
  'test/scenarios/auth-under-traffic',
  'test/scenarios/cluster-over-bytes',
  'test/scenarios/cluster-snapshot',
  'test/scenarios/corruption',
  'test/scenarios/defragment',
  'test/scenarios/lease-flood',
  'test/scenarios/proxy',
  'test/scenarios/proxy-watch',
  'test/scenarios/raft-safety',
  'test/scenarios/stm',
]);

/** @param {string} file A built test file, relative to the checkout. */
export function isSlow(file) {
  return SLOW_TESTS.has(file.replaceAll('\\', '/').replace(/^dist\/|\.test\.js$/g, ''));
}

/** @param {string} file */
export function isQuick(file) {
  return !isSlow(file);
}
