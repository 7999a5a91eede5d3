// A real kube-apiserver on loopback, with a minimal client.

import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { generateKeyPairSync } from 'node:crypto';
import { once } from 'node:events';
import { closeSync, openSync, readFileSync, writeFileSync } from 'node:fs';
import https from 'node:https';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as pause } from 'node:timers/promises';
import { freePort } from './member-process.js';
import { findCondaProgram } from './conda-programs.js';

const TOKEN = 'token-of-the-test';
export const CONFIG_MAPS = '/api/v1/namespaces/default/configmaps';
const PAGE = 70;
export const WAIT_MS = 120_000;

export function findApiServer(): string | undefined {
  return findCondaProgram('kube-apiserver', 'kubernetes-server=1.34.3');
}

interface ConfigMap {
  readonly metadata: { readonly name: string; readonly resourceVersion: string };
  readonly data?: Readonly<Record<string, string>>;
}

interface Reply {
  readonly status: number;
  readonly text: string;
}

export class ApiServer {
  private readonly agent = new https.Agent({ keepAlive: true, rejectUnauthorized: false });
  readonly port: number;
  readonly logPath: string;
  private readonly child: ChildProcess;

  static async start(
    t: { after(cleanUp: () => Promise<void>): void },
    folder: string,
    etcd: string,
    moreFlags = {},
    program = findApiServer() ?? '',
  ): Promise<ApiServer> {
    const server = new ApiServer(folder, etcd, await freePort(), moreFlags, program);
    t.after(() => server.kill());
    await server.until(
      'it is ready',
      async () => (await server.call('GET', '/readyz')).status === 200,
    );
    await server.until(
      'its namespace exists',
      async () => (await server.call('GET', '/api/v1/namespaces/default')).status === 200,
    );
    return server;
  }

  private constructor(
    folder: string,
    etcd: string,
    port: number,
    moreFlags: object,
    program: string,
  ) {
    const { privateKey, publicKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
    const write = (name: string, text: string | Buffer): string => {
      writeFileSync(join(folder, name), text);
      return join(folder, name);
    };
    const flags = {
      'etcd-servers': etcd,
      'etcd-compaction-interval': '2s',
      'service-account-key-file': write(
        'public.pem',
        publicKey.export({ type: 'spki', format: 'pem' }),
      ),
      'service-account-signing-key-file': write(
        'private.pem',
        privateKey.export({ type: 'pkcs8', format: 'pem' }),
      ),
      'service-account-issuer': 'https://issuer.test',
      'service-cluster-ip-range': '10.0.0.0/24',
      'token-auth-file': write('tokens.csv', `${TOKEN},admin,admin,system:masters\n`),
      'cert-dir': join(folder, 'certificates'),
      'bind-address': '127.0.0.1',
      'secure-port': String(port),
      ...moreFlags,
    };
    this.port = Number(flags['secure-port']);
    this.logPath = join(folder, 'apiserver.log');
    const log = openSync(this.logPath, 'a');
    const args = Object.entries(flags).map(([name, value]) => `--${name}=${value}`);
    this.child = spawn(program, args, { stdio: ['ignore', log, log] });
    closeSync(log);
  }

  async kill(): Promise<void> {
    this.agent.destroy();
    if (this.child.exitCode !== null || this.child.signalCode !== null) return;
    const ended = new Promise((resolve) => this.child.once('exit', resolve));
    this.child.kill('SIGKILL');
    await ended;
  }

  writeKubeconfig(path: string): void {
    const server = `https://127.0.0.1:${this.port}`;
    const config = {
      clusters: [{ name: 'test', cluster: { server, 'insecure-skip-tls-verify': true } }],
      users: [{ name: 'test', user: { token: TOKEN } }],
      contexts: [{ name: 'test', context: { cluster: 'test', user: 'test' } }],
      'current-context': 'test',
    };
    writeFileSync(path, JSON.stringify(config), { mode: 0o600 });
  }

  /** Status 0: nobody answered. */
  call(method: string, path: string, body?: object): Promise<Reply> {
    return new Promise((resolve) => {
      const request = https.request(this.target(method, path), (response) => {
        const chunks: Buffer[] = [];
        response.on('data', (chunk: Buffer) => chunks.push(chunk));
        response.on('error', () => resolve({ status: 0, text: '' }));
        response.on('end', () => {
          resolve({ status: response.statusCode ?? 0, text: Buffer.concat(chunks).toString() });
        });
      });
      request.on('error', () => resolve({ status: 0, text: '' }));
      const text = body === undefined ? '' : JSON.stringify(body);
      // Node adds no length to a DELETE by itself.
      request.setHeader('content-length', Buffer.byteLength(text)).end(text);
    });
  }

  private target(method: string, path: string): https.RequestOptions {
    const headers = { authorization: `Bearer ${TOKEN}`, 'content-type': 'application/json' };
    return { host: '127.0.0.1', port: this.port, method, path, headers, agent: this.agent };
  }

  async until(what: string, isSo: () => boolean | Promise<boolean>): Promise<void> {
    const deadlineMs = Date.now() + WAIT_MS;
    while (!(await isSo())) {
      if (Date.now() > deadlineMs) {
        assert.fail(`${what}: not in time\n${readFileSync(this.logPath, 'utf8').slice(-4000)}`);
      }
      await pause(50);
    }
  }

  /** All objects, page by page, with the revision that they were read at. */
  async list(): Promise<{ readonly names: Map<string, string>; readonly revision: string }> {
    const names = new Map<string, string>();
    const deadlineMs = Date.now() + WAIT_MS;
    for (let token = ''; ; ) {
      const path = `${CONFIG_MAPS}?limit=${PAGE}&continue=${encodeURIComponent(token)}`;
      const { status, text } = await this.call('GET', path);
      // A compaction, every two seconds here, expires the token. The API then requires a new list.
      if (status === 410 && token !== '' && Date.now() < deadlineMs) {
        token = '';
        names.clear();
        continue;
      }
      assert.equal(status, 200, text);
      const page = JSON.parse(text) as {
        readonly metadata: { readonly continue?: string; readonly resourceVersion: string };
        readonly items: readonly ConfigMap[];
      };
      for (const { metadata } of page.items) names.set(metadata.name, metadata.resourceVersion);
      if (page.metadata.continue === undefined) {
        return { names, revision: page.metadata.resourceVersion };
      }
      token = page.metadata.continue;
    }
  }

  /** Mirrors the names of the objects like an informer, which lists again only when its watch expires. */
  mirror(names: Set<string>, signal: AbortSignal): void {
    let last: string | undefined;
    const follow = async (): Promise<void> => {
      if (last === undefined) {
        const listed = await this.list();
        names.clear();
        for (const name of listed.names.keys()) names.add(name);
        last = listed.revision;
      }
      for await (const { type, object } of this.events(last, signal)) {
        if (type === 'ADDED') names.add(object.metadata.name);
        if (type === 'DELETED') names.delete(object.metadata.name);
        if (type !== 'ERROR') last = object.metadata.resourceVersion;
        else if (object.code === 410) last = undefined;
      }
    };
    void repeat(follow, signal);
  }

  private async *events(revision: string, signal: AbortSignal) {
    const path = `${CONFIG_MAPS}?watch=1&resourceVersion=${revision}`;
    const options = { agent: undefined, rejectUnauthorized: false, signal };
    const request = https.request({ ...this.target('GET', path), ...options });
    const [response] = await once(request.on('error', () => undefined).end(), 'response');
    for await (const line of createInterface(response))
      if (response.statusCode === 200) yield JSON.parse(line);
  }

  /**
   * Names that are told as added behind a revision, until the returned function is called.
   * The server ends a watch that falls behind, so it resumes after the last event, like client-go.
   */
  watch(revision: string, added: { add(name: string): unknown }): () => void {
    const stopped = new AbortController();
    const { signal } = stopped;
    let last = revision;
    const follow = async (): Promise<void> => {
      for await (const event of this.events(last, signal)) {
        if (event.type !== 'ADDED') continue;
        added.add(event.object.metadata.name);
        last = event.object.metadata.resourceVersion;
      }
    };
    void repeat(follow, signal);
    return () => stopped.abort();
  }
}

async function repeat(attempt: () => Promise<void>, signal: AbortSignal): Promise<void> {
  for (; !signal.aborted; await pause(50)) await attempt().catch(() => undefined);
}
