// Runs the commands of a page:   node dist/test/documents/run-page.js docs/developing/JSON_GATEWAY.md
// One page runs after its prerequisites. Several pages run as given, in one shell.
//
// In namespaces of its own. There the ports and addresses of the examples are free, the folders of
// the system that they write to are empty and nobody else's, and all that was started ends.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../harness/oracles.js';
import { cover, enterOwnNamespaces, run } from '../harness/own-namespaces.js';
import { PageRun } from './page-run.js';
import { blocksOf } from './blocks.js';
import { printJournals, startHosts, usesHosts } from './hosts.js';
import { prerequisitesOf } from './pages.js';

const ADDRESS = /\b10\.\d+\.\d+\.\d+\b/g;

const names = process.argv.slice(2);
const [name = ''] = names;
if (!enterOwnNamespaces()) throw new Error('namespaces cannot be made here');
run('ip link set lo up');
const pages = names.length > 1 ? names : [...prerequisitesOf(name), name];
const text = pages.map((page) => readFileSync(join(ROOT, page), 'utf8')).join('\n');
if (blocksOf(text).length === 0) throw new Error(`${name} has no code block to run`);
for (const folder of ['/var/lib', '/var/log']) run(`mount -t tmpfs tmpfs ${folder}`);
cover(['/etc']);
run('mkdir -p /etc/default /etc/systemd/system');
process.env.PATH = `${join(ROOT, 'test', 'documents', 'stand-ins')}:${process.env.PATH}`;
const stopHosts = usesHosts(text) ? await startHosts() : undefined;
if (stopHosts === undefined) {
  for (const address of new Set(text.match(ADDRESS))) run(`ip address add ${address}/32 dev lo`);
}

const page = new PageRun(pages);
try {
  console.log(await page.run());
} catch (error) {
  printJournals();
  throw error;
} finally {
  await page.close();
  await stopHosts?.();
}
