// A container registry on loopback (Debian's docker-registry), and a buildah with storage of its own.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { openSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { caPem, serverKeyPem, serverPem } from '../../harness/certificates.js';
import { eventually } from '../../harness/eventually.js';
import { freePort } from '../../harness/free-port.js';
import { outputOf } from '../../harness/program-output.js';

export type Buildah = (...args: readonly string[]) => string;

/** Runs a server until the test ends. Its output goes to the file `log`. */
export function startServer(t: TestContext, log: string, command: readonly string[]): void {
  const [program = '', ...args] = command;
  const output = openSync(log, 'a');
  const child = spawn(program, args, { stdio: ['ignore', output, output] });
  const exited = once(child, 'exit');
  t.after(() => child.kill('SIGKILL') && exited);
}

/** Returns its HOST:PORT. The Go programs that this process starts afterwards trust its certificate. */
export async function startRegistry(t: TestContext, folder: string): Promise<string> {
  const write = (name: string, text: string): string => {
    writeFileSync(join(folder, name), text);
    return join(folder, name);
  };
  const addr = `127.0.0.1:${await freePort()}`;
  const tls = {
    certificate: write('registry.crt', serverPem),
    key: write('registry.key', serverKeyPem),
  };
  const storage = { filesystem: { rootdirectory: join(folder, 'registry') } };
  const config = write(
    'registry.yml',
    JSON.stringify({ version: '0.1', storage, http: { addr, tls } }),
  );
  const ca = write('registry-ca.crt', caPem);
  process.env.SSL_CERT_FILE = ca;
  startServer(t, join(folder, 'registry.log'), ['docker-registry', 'serve', config]);
  await eventually(() => outputOf('curl', ['-fsS', '--cacert', ca, `https://${addr}/v2/`]));
  return addr;
}

/** Also applies to a buildah that another child of this process starts. */
export function useOwnBuildah(t: TestContext, folder: string): Buildah {
  const config = join(folder, 'storage.conf');
  const paths = `graphroot = "${folder}/buildah"\nrunroot = "${folder}/buildah-run"`;
  const options = '[storage.options.overlay]\nskip_mount_home = "true"';
  writeFileSync(config, `[storage]\ndriver = "overlay"\n${paths}\n${options}\n`);
  process.env.CONTAINERS_STORAGE_CONF = config;
  process.env.BUILDAH_FORMAT = 'docker';
  process.env.BUILDAH_ISOLATION = 'chroot';
  t.after(() => outputOf('buildah', ['rm', '--all']));
  return (...args) => outputOf('buildah', args).trim();
}
