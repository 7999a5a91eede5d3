// A three-member cluster with the console of its first member open, shared by many test cases.

import assert from 'node:assert/strict';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { pathToFileURL } from 'node:url';
import { Client } from '../../src/client/web/web.js';
import { type ClusterProcesses, startCluster } from '../harness/cluster-processes.js';
import type { Browser } from '../harness/browser/browser.js';
import { temporaryFolder } from '../harness/folders.js';
import { OUR_ETCD } from '../harness/oracles.js';
import { ConsolePage } from '../harness/browser/console-page.js';
import { base64, fillStore } from '../harness/browser/demo-store.js';

/** A stall of the machine must not cause an election. */
export const PATIENT_ELECTIONS = ['--heartbeat-interval=100', '--election-timeout=4000'];
export const PASSWORD = 'secret';
export const MARKUP = '<img src=x onerror=alert(1)>';
/** The browser logs every request that fails. */
export const NETWORK_ERRORS = /"source":"network"/;

/** Each page, and an element that it shows once it has loaded. */
export const VIEWS = {
  overview: '.chart canvas',
  'keys?key=/service/pg-main/config': '.timeline li',
  'changes?in=/service/': '.event',
  'traffic?window=5m': '.traffic tbody tr',
  space: '.treemap a',
  services: '.services tbody tr',
  leases: '.leases tbody tr',
  cluster: 'tbody tr',
  access: '.chip',
};

export interface Stage {
  readonly browser: Browser;
  readonly cluster: ClusterProcesses;
  /** The members' IDs in decimal. */
  readonly ids: readonly string[];
  readonly url: string;
  readonly hasAuth: boolean;
  /** With authentication, both are logged in as root. */
  readonly page: ConsolePage;
  readonly client: Client;
  readonly folder: string;
}

export type Cases = Readonly<Record<string, (stage: Stage, t: TestContext) => Promise<void>>>;

/** The cluster is empty. */
export async function startStage(
  t: TestContext,
  browser: Browser,
  hasAuth: boolean,
): Promise<Stage> {
  const folder = temporaryFolder(t, 'console');
  const backup = hasAuth ? [`--backup-url=${pathToFileURL(join(folder, 'backup'))}`] : [];
  const flags = [...PATIENT_ELECTIONS, ...backup, '--bcrypt-cost=4', '--auth-token-ttl=3600'];
  if (hasAuth) flags.push('--cors=http://localhost:*');
  const cluster = await startCluster(t, { binaries: [OUR_ETCD, OUR_ETCD, OUR_ETCD], flags });
  const url = cluster.member(0).clientUrl;
  const client = new Client({ endpoints: url, timeoutMs: 60_000 });
  t.after(() => client.close());
  const { members } = await client.call<{ members: { ID: string; peerURLs: string[] }[] }>(
    'cluster/member/list',
  );
  const ids = cluster.members.map(
    ({ peerUrl }) => members.find(({ peerURLs }) => peerURLs[0] === peerUrl)?.ID ?? assert.fail(),
  );
  const page = await ConsolePage.open(browser, `${url}/console/`);
  // As through a port-forward, the browser reaches only one member.
  await page.devtools.send('Network.enable');
  await page.devtools.send('Network.setBlockedURLs', {
    urls: cluster.members.slice(1).map(({ clientUrl }) => `${clientUrl}/*`),
  });
  return { browser, cluster, ids, url, hasAuth, page, client, folder };
}

/** Adds keys and users, and enables authentication through the console if the stage has it. */
export async function populate({ url, client, page, hasAuth }: Stage): Promise<void> {
  await fillStore(url);
  await client.kv.put('/locks/deploy', 'ci-runner-7', { ttlSeconds: 3600 });
  await client.kv.put('/discovery/web/1', '{"Addr":"10.0.0.1:80"}');
  for (const name of ['root', 'web', 'guest'])
    await client.call('auth/user/add', { name, password: PASSWORD });
  await client.call('auth/role/add', { name: 'app' });
  for (const [permType, path] of [
    ['READ', '/app'],
    ['READWRITE', '/own'],
  ]) {
    const perm = { permType, key: base64(`${path}/`), range_end: base64(`${path}0`) };
    await client.call('auth/role/grant', { name: 'app', perm });
    await client.kv.put(`${path}/color`, 'blue');
  }
  await client.call('auth/user/grant', { user: 'web', role: 'app' });
  await client.call('auth/user/grant', { user: 'root', role: 'root' });
  if (!hasAuth) return;
  await page.go('#access');
  await page.click('button', 'Enable authentication');
  await page.submit('Enable', { confirmation: 'enable' });
  await page.logIn('root', PASSWORD);
  await page.read('h2', 'Authentication is enabled');
  await client.login('root', PASSWORD);
}

/** Opens another tab, which has its own login. */
export async function openTab(
  { browser, hasAuth }: Stage,
  url: string,
  user = 'root',
): Promise<ConsolePage> {
  const page = await ConsolePage.open(browser, url);
  if (hasAuth) await page.logIn(user, PASSWORD);
  return page;
}

export function hexOf(id: string): string {
  return BigInt(id).toString(16);
}
