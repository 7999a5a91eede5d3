// Kubernetes' own tests of its storage layer and its watch cache, each on a new etcd-ts member. With
// INTEROP_OURS=interop/bin/etcd they run on Go etcd, and must give the same counts.

import assert from 'node:assert/strict';
import { resolve } from 'node:path';
import { test } from 'node:test';
import { temporaryFolder } from '../../harness/folders.js';
import { hasGo, OUR_ETCD, ROOT } from '../../harness/oracles.js';
import { failureOutput, runStorageSuite } from './storage-suite.js';

/** Kubernetes skips these on any server, because its watch cache ignores a limit at version 0. */
const IGNORED_LIMITS = ['false', 'true'].flatMap((isOn) =>
  ['', '_match=NotOlderThan'].map(
    (match) =>
      `TestLists/ListFromCacheSnapshot=${isOn}/List/test_List_with_limit_at_resource_version_0${match}`,
  ),
);

/** Kubernetes skips these on any server, because it runs them only through its watch cache. */
const UNSUPPORTED_RESYNCS = [
  'allowWatchBookmarks=false',
  'allowWatchBookmarks=true',
  'indexed_field_selector,_allowWatchBookmarks=true',
].map(
  (options) =>
    `TestWatch/WatchResync/compact=0/${options},_sendInitialEvents=true,_RV=beforeResync`,
);

/** The counts are of top-level tests. They change with the module's version, as does TESTED.md. */
const PACKAGES = [
  { name: 'etcd3', counts: { tests: 78, withServer: 69 }, skipped: UNSUPPORTED_RESYNCS },
  { name: 'cacher', counts: { tests: 112, withServer: 10 }, skipped: [] },
  { name: 'cacher/delegator', counts: { tests: 25, withServer: 22 }, skipped: IGNORED_LIMITS },
];

for (const { name, counts, skipped } of PACKAGES) {
  test(`k8s.io/apiserver/pkg/storage/${name}`, { skip: !hasGo() }, async (t) => {
    const folder = temporaryFolder(t, 'storage');
    const run = await runStorageSuite(name, { server: resolve(ROOT, OUR_ETCD), folder });
    const all = [...run.results.keys()].sort();
    const endedWith = (result: string) => all.filter((one) => run.results.get(one) === result);
    const failed = endedWith('FAIL');
    assert.ok(
      run.exitCode === 0 && failed.length === 0,
      `exit code ${run.exitCode}; failed: ${failed.join(', ')}\n${failureOutput(run)}`,
    );
    assert.deepEqual(endedWith('SKIP'), skipped);

    const tests = all.filter((one) => !one.includes('/')).length;
    const withServer = new Set(run.servers.map((server) => server.test)).size;
    assert.deepEqual({ tests, withServer }, counts);
    const runtimes = [...new Set(run.servers.map(({ runtime }) => runtime))].join(', ');
    if (process.env.INTEROP_OURS === undefined) assert.match(runtimes, /^node-v[\d.]+$/);
    console.log(
      `${name}: ran ${tests} of ${counts.tests} tests and ${all.length - tests} subtests; ` +
        `${withServer} tests started ${run.servers.length} servers on ${runtimes}`,
    );
  });
}
