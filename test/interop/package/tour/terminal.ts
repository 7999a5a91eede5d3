// Runs the programs of an artefact. Nothing here blocks, because the test process also runs the
// servers that those programs call.

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { until } from '../../../harness/eventually.js';
import type { Artefact, Server, Variables } from './artefacts.js';

const TIMEOUT_MS = 120_000;

export class Terminal {
  /** The variables of every later command. */
  readonly env: Record<string, string> = {};
  private readonly artefact: Artefact;

  constructor(artefact: Artefact) {
    this.artefact = artefact;
  }

  /** Returns the standard output of a shell script that must succeed. */
  async run(script: string, input: string | Uint8Array = ''): Promise<string> {
    return String(await this.bytesOf(script, input));
  }

  async bytesOf(script: string, input: string | Uint8Array = ''): Promise<Buffer> {
    const child = this.spawn(script, TIMEOUT_MS);
    // A script that fails early does not read its input.
    child.stdin.on('error', () => undefined).end(input);
    const [stdout, stderr, [status]] = await Promise.all([
      child.stdout.toArray().then(Buffer.concat),
      child.stderr.toArray().then(Buffer.concat),
      once(child, 'close'),
    ]);
    assert.equal(status, 0, `${script} exited with ${status}:\n${stdout}${stderr}`);
    return stdout;
  }

  async write(path: string, content: string | Uint8Array): Promise<void> {
    await this.run(`umask 077; cat > ${path}`, content);
  }

  /** Resolves when the member serves. */
  startMember(flags: readonly string[]): Promise<Server> {
    const env: Variables = this.env;
    const server = this.artefact.startService?.(flags, env) ?? this.start(flags);
    return logged(server, /ready to serve client requests/);
  }

  /** Resolves when the proxy serves. */
  startProxy(args: readonly string[]): Promise<Server> {
    return logged(this.start(args), /ready to proxy client requests|started gRPC proxy/);
  }

  /** The process ends with its container at the latest. */
  private start(args: readonly string[]): Server {
    const child = this.spawn(`echo $$; exec etcd '${args.join("' '")}' 2>&1`);
    const closed = once(child, 'close');
    let output = '';
    child.stdout.setEncoding('utf8').on('data', (text) => {
      output += text;
    });
    return {
      log: () => output.slice(output.indexOf('\n') + 1),
      isRunning: () => child.stdout.readable,
      stop: async () => {
        await this.run(`kill ${Number.parseInt(output, 10)}`);
        const [status, signal] = await closed;
        assert.ok(status === 0 || signal === 'SIGTERM', `etcd exited with ${status}:\n${output}`);
      },
    };
  }

  private spawn(script: string, timeout?: number) {
    const variables = Object.entries(this.env).map(([name, value]) => `${name}=${value}`);
    const [program, ...args] = this.artefact.commandLine([
      'env',
      ...variables,
      'sh',
      '-ec',
      script,
    ]);
    return spawn(program, args, { timeout });
  }
}

async function logged(server: Server, pattern: RegExp): Promise<Server> {
  await until(() => pattern.test(server.log()) || !server.isRunning());
  assert.match(server.log(), pattern);
  return server;
}
