// A node on which the checkout's chart can be installed, without a release. Importing this file moves
// the program into the node's namespaces.

import assert from 'node:assert/strict';
import { rmSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import type { TestContext } from 'node:test';
import { findCondaProgram } from '../../harness/conda-programs.js';
import { buildImage } from '../../harness/image.js';
import { MANIFEST } from '../../harness/installed-package.js';
import { findOracles, ROOT } from '../../harness/oracles.js';
import { previousRelease } from '../../harness/release-checkout.js';
import { createVolume, KUBECONFIG, KUBECTL, startNode } from './kubernetes-node.js';
import { pushCheckouts, pushSystemImages } from './node-images.js';
import { enterNode, NODE_ADDRESS } from './node-namespaces.js';
import { startRegistry, useOwnBuildah } from './registry.js';

const VOLUMES = 40;

// Everything is installed first, because the node has no network.
const PREVIOUS = previousRelease() ?? assert.fail('the git history is needed');
const go = findOracles() ?? assert.fail('Go is needed to build Go etcd');
const helm = findCondaProgram('helm', 'kubernetes-helm=4.2.0') ?? assert.fail('Helm is missing');
const image = buildImage('nonroot');
const folder = await enterNode();

/**
 * Returns the variables for a shell with helm and kubectl. The repository IMAGE has the chart's default
 * tag and `previous`. The file VALUES names it, and makes the pods fit on one node.
 */
export async function startChartNode(t: TestContext): Promise<Record<string, string>> {
  const registry = await startRegistry(t, folder);
  const repository = `${registry}/etcd-ts`;
  const buildah = useOwnBuildah(t, folder);
  pushSystemImages(buildah, registry, go);
  pushCheckouts(buildah, image, {
    [`${repository}:${MANIFEST.version}-nonroot`]: ROOT,
    [`${repository}:previous`]: PREVIOUS,
  });
  await startNode(t, registry);
  for (let index = 0; index < VOLUMES; index++) createVolume(`volume-${index}`);
  // The node's own /etc, so that its processes resolve the pods' names.
  rmSync('/etc/resolv.conf', { force: true });
  writeFileSync('/etc/resolv.conf', `nameserver ${NODE_ADDRESS}\n`);

  const small = { antiAffinity: 'preferred', cpu: '50m', memoryMiB: 512 };
  const values = { image: { repository }, voters: small, replicas: small };
  writeFileSync('/run/values.json', JSON.stringify(values));
  return {
    PATH: `${dirname(helm)}:${dirname(KUBECTL)}:${process.env.PATH}`,
    ON_CHART_NODE: 'true',
    HOME: folder,
    KUBECONFIG,
    IMAGE: repository,
    VALUES: '/run/values.json',
  };
}
