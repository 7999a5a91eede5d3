// `etcd gateway` or `etcd grpc-proxy` as a process, of any etcd binary, on a free port.

import { type ChildProcess, spawn } from 'node:child_process';
import type { TestContext } from 'node:test';
import { freePort } from './member-process.js';

export type ProxyKind = 'gateway' | 'grpc-proxy';

const READY = /"msg":"(ready to proxy client requests|started gRPC proxy)"/;
const START_MS = 30_000;

class ProxyProcess {
  readonly address: string;
  log = '';
  private readonly child: ChildProcess;
  private readonly exit: Promise<string | null>;
  private listener: (() => void) | undefined;

  constructor(binary: string, args: readonly string[], address: string) {
    this.address = address;
    this.child = spawn(binary, args, { stdio: ['ignore', 'pipe', 'pipe'] });
    for (const stream of [this.child.stdout, this.child.stderr]) {
      stream?.on('data', (part: Buffer) => {
        this.log += part.toString();
        this.listener?.();
      });
    }
    this.exit = new Promise((resolve) => {
      this.child.once('close', (_code, signal) => resolve(signal));
    });
  }

  get pid(): number {
    return this.child.pid ?? 0;
  }

  get url(): string {
    return `http://${this.address}`;
  }

  untilLogged(pattern: RegExp): Promise<void> {
    return new Promise((resolve, reject) => {
      const complain = (): void => reject(new Error(`never logged ${pattern}\n${this.log}`));
      const timer = setTimeout(complain, START_MS);
      this.listener = () => {
        if (!pattern.test(this.log)) return;
        clearTimeout(timer);
        resolve();
      };
      this.listener();
      void this.exit.then(complain);
    });
  }

  /** The signal that ended it. */
  end(signal: NodeJS.Signals): Promise<string | null> {
    this.child.kill(signal);
    return this.exit;
  }
}

/** Serves when this resolves; killed with the test. */
export async function startProxy(
  t: TestContext,
  binary: string,
  options: {
    readonly kind: ProxyKind;
    readonly endpoints: readonly string[];
    readonly flags?: readonly string[];
  },
): Promise<ProxyProcess> {
  const { kind, endpoints, flags = [] } = options;
  const address = `127.0.0.1:${await freePort()}`;
  const places = [`--endpoints=${endpoints.join()}`, `--listen-addr=${address}`];
  const proxy = new ProxyProcess(binary, [kind, 'start', ...places, ...flags], address);
  t.after(() => proxy.end('SIGKILL'));
  await proxy.untilLogged(READY);
  return proxy;
}
