// The GitHub workflows, checked by actionlint, and the lock file that they install from.

import assert from 'node:assert/strict';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { parse } from 'yaml';
import { SERVER_VERSION, versionText } from '../../../src/base/version.js';
import { findCondaProgram } from '../../harness/conda-programs.js';
import { MANIFEST, run } from '../../harness/installed-package.js';
import { ROOT } from '../../harness/oracles.js';
import { requireTool } from '../../harness/required-tools.js';

const actionlint = findCondaProgram('actionlint', 'actionlint=1.7.12');
const skip = requireTool('actionlint', actionlint !== undefined);
const read = (path) => readFileSync(join(ROOT, path), 'utf8');

test('actionlint accepts the workflows', { skip }, () => {
  const folder = join(ROOT, '.github', 'workflows');
  assert.deepEqual(readdirSync(folder), ['ci.yml', 'release.yml']);
  assert.equal(run(actionlint, readdirSync(folder), folder), '');
});

test('a release waits for every tier, arm64 and the audit, but not for macOS', () => {
  const { test: tiers, arm64, macos, audit } = parse(read('.github/workflows/ci.yml')).jobs;
  assert.deepEqual(tiers.strategy.matrix, { tier: ['', 'ecosystem', 'deep'] });
  assert.match(tiers.steps.at(-1).run, /^\.ci\/run .*matrix\.tier/);
  assert.match(`${macos['runs-on']} ${arm64['runs-on']}`, /^macos.* ubuntu.*-arm$/);
  for (const job of [arm64, macos]) assert.equal(job.steps.at(-1).run, 'npm test');
  assert.equal(macos.if, "github.ref_type != 'tag'");
  assert.equal(audit.steps.at(-1).run, 'npm audit');
  for (const job of [tiers, arm64, audit]) assert.equal(job.if, undefined);
  const release = parse(read('.github/workflows/release.yml')).jobs;
  assert.equal(release.test.uses, './.github/workflows/ci.yml');
  assert.ok(release.draft.needs.includes('test'));
});

test('a release is attested, and goes to npm only once the owner has turned that on', () => {
  const { build, draft, npm } = parse(read('.github/workflows/release.yml')).jobs;
  assert.equal(build.permissions, undefined);
  const attest = draft.steps.find(({ uses }) => uses?.startsWith('actions/attest'));
  assert.deepEqual(attest.with, { 'subject-checksums': 'SHA256SUMS' });
  assert.equal(draft.permissions.attestations, 'write');
  for (const job of [draft, npm]) assert.equal(job.permissions['id-token'], 'write');
  assert.deepEqual([npm.needs, npm.if], ['publish', "vars.PUBLISH_TO_NPM == 'true'"]);
  assert.match(npm.steps.at(-1).run, /npm publish .* --provenance/);
});

test('a tag creates only a draft, and the registries get the files of the published release', () => {
  const { on, jobs } = parse(read('.github/workflows/release.yml'));
  assert.deepEqual(on, { push: { tags: ['v*'] }, release: { types: ['published'] } });
  for (const job of [jobs.test, jobs.build]) assert.equal(job.if, "github.event_name == 'push'");
  assert.match(jobs.draft.steps.at(-1).run, /^gh release create .* --draft /);
  assert.equal(jobs.draft.permissions.packages, undefined);
  assert.equal(jobs.publish.if, "github.event_name == 'release'");
  // GitHub skips a job that needs a skipped one.
  assert.equal(jobs.publish.needs, undefined);
  for (const { permissions, steps } of [jobs.publish, jobs.npm]) {
    assert.equal(permissions.contents, 'read');
    assert.match(steps.find(({ run }) => run).run, /^gh release download .*\nsha256sum --check/);
  }
});

test("the tag for kubeadm starts with the server's etcd version", () => {
  const prefix = `${versionText(SERVER_VERSION)}-etcd-ts.`;
  assert.ok(read('.github/workflows/release.yml').includes(`/etcd:${prefix}$version"`));
  assert.ok(
    read('docs/deploying/CONTAINERS.md').includes(`imageTag: ${prefix}${MANIFEST.version}\n`),
  );
});

test('the container has the git history, a memory cgroup and a disk for /tmp', () => {
  const { container, steps } = parse(read('.github/workflows/ci.yml')).jobs.test;
  assert.equal(steps[0].with['fetch-depth'], 0);
  assert.match(container.options, /--privileged .*--cgroupns=host/);
  assert.deepEqual(container.volumes, ['/tmp']);
});

test('each dependency update has its manifest', () => {
  const manifests = { npm: 'package.json', docker: 'Dockerfile', 'github-actions': '.github' };
  const { updates } = parse(read('.github/dependabot.yml'));
  assert.equal(updates.length, Object.keys(manifests).length);
  for (const { 'package-ecosystem': kind, directory } of updates)
    assert.ok(existsSync(join(ROOT, directory, manifests[kind])), kind);
});

test('the lock file has the release and no registry host', () => {
  assert.equal(JSON.parse(read('package-lock.json')).version, MANIFEST.version);
  assert.doesNotMatch(read('package-lock.json'), /"resolved"/);
});
