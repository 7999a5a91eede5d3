// Runs the `console` blocks of a page in bash, with the real helm and kubectl. `kubectl exec` and
// `kubectl logs` need a kubelet, so the test's own pods serve them.

import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { findCondaProgram } from '../../../harness/conda-programs.js';
import type { Result } from '../../../harness/image.js';
import { ROOT } from '../../../harness/oracles.js';
import { HELM } from './helm.js';
import type { Release } from './helm-release.js';

export const KUBECTL = findCondaProgram('kubectl', 'kubernetes-client=1.34.3');

const FORWARD = `const body = JSON.stringify(process.argv.slice(1));
  fetch(process.env.PODS, { method: 'POST', body }).then(async (response) => {
    const { status, stdout, stderr } = await response.json();
    process.stdout.write(stdout);
    process.stderr.write(stderr);
    process.exitCode = status;
  });`;
const FUNCTIONS = `helm() { "$HELM" "$@" $TARGET; }
  kubectl() {
    case $1 in
      exec | logs) node -e "$FORWARD" -- "$@" ;;
      *) "$KUBECTL" $TARGET "$@" ;;
    esac
  }`;

/** The commands of one section of a page in docs/deploying. */
export function commandsOf(page: string, heading: string): string {
  const sections = readFileSync(join(ROOT, 'docs/deploying', page), 'utf8').split(/^###? /m);
  const section = sections.find((each) => each.startsWith(`${heading}\n`));
  return section.match(/(?<=^```console\n).*?(?=^```$)/gms).join('');
}

/** Returns stdout. Rejects when a command fails. */
export async function runCommands(db: Release, commands: string): Promise<string> {
  const server = createServer(async (request, response) => {
    const result = await serve(db, JSON.parse(await text(request))).catch((error) => ({
      status: 1,
      stdout: '',
      stderr: `${error}\n`,
    }));
    response.end(JSON.stringify(result));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const env = {
    ...{ PATH: process.env.PATH, HOME: db.cluster.folder, HELM, KUBECTL, FORWARD },
    TARGET: db.target.join(' '),
    PODS: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
  };
  const args = ['-eo', 'pipefail', '-c', `${FUNCTIONS}\n${commands}`];
  try {
    return (await promisify(execFile)('bash', args, { cwd: ROOT, env, timeout: 600_000 })).stdout;
  } catch (error) {
    for (const { dnsName, log } of db.pods()) error.message += `\n${dnsName}:\n${log.slice(-2000)}`;
    throw error;
  } finally {
    server.close();
  }
}

async function serve(db: Release, [verb, name, ...rest]: readonly string[]): Promise<Result> {
  const pod = db.pod(name);
  if (verb === 'logs') return { status: 0, stdout: pod.log, stderr: '' };
  return pod.container.exec(rest.slice(rest.indexOf('--') + 1));
}
