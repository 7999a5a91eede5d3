// Decides whether the tests catch a mutant. It runs only the tests that reach the mutant, and stops
// at the first failure. A failure counts only if the same test then passes without the mutant.

import { type ChildProcess, fork } from 'node:child_process';
import type { Request, Response } from './worker.js';

export type Verdict = 'caught' | 'survived' | 'not covered';

export interface Suite {
  readonly modules: Readonly<Record<string, string>>;
  readonly testUrls: readonly string[];
  readonly temporaryFolder: string;
}

interface Test {
  readonly index: number;
  readonly name: string;
  readonly hits: ReadonlyMap<number, number>;
  readonly elapsedMs: number;
}

const UNMUTATED_TIMEOUT_MS = 120_000;
/** Generous, because a test that is slow on a busy machine must not count as a hang. */
const timeoutMs = (unmutatedMs: number): number => 2000 + 10 * unmutatedMs;

export class Runner {
  private readonly suite: Suite;
  private child: ChildProcess | undefined;
  private tests: Test[] = [];
  private loadHits = new Map<number, number>();
  private loadMs = 0;
  private lastCatcher: Test | undefined;

  constructor(suite: Suite) {
    this.suite = suite;
  }

  /** Runs every test without a mutant, and throws if one fails. */
  async measureCoverage(): Promise<void> {
    const loaded = await this.restart();
    this.loadHits = new Map(loaded.hits);
    this.loadMs = loaded.elapsedMs;
    for (const [index, name] of loaded.testNames.entries()) {
      const { failure, hits, elapsedMs } = await this.send({ kind: 'run', test: index });
      if (failure !== undefined) throw new Error(`"${name}" fails without a mutant: ${failure}`);
      this.tests.push({ index, name, hits: new Map(hits), elapsedMs });
    }
    this.tests.sort((a, b) => a.elapsedMs - b.elapsedMs);
  }

  async check(mutant: number): Promise<Verdict> {
    const covering = this.tests.filter(({ hits }) => hits.has(mutant));
    // Neighboring mutants are usually caught by the same test.
    covering.sort((a, b) => Number(b === this.lastCatcher) - Number(a === this.lastCatcher));
    for (const test of covering) if (await this.catches(test, mutant)) return 'caught';
    if (this.loadHits.has(mutant)) return this.checkFromLoad(mutant);
    return covering.length > 0 ? 'survived' : 'not covered';
  }

  stop(): void {
    this.child?.kill('SIGKILL');
    this.child = undefined;
  }

  private async catches(test: Test, mutant: number, isRetry = false): Promise<boolean> {
    if (this.child === undefined) await this.restart();
    const hitsMax = 100_000 + 100 * (test.hits.get(mutant) ?? 0);
    const request = { kind: 'run', test: test.index } as const;
    const mutated = await this.send({ ...request, mutant, hitsMax }, timeoutMs(test.elapsedMs));
    if (mutated.failure === undefined) return false;
    if (mutated.isFatal) await this.restart();
    const { failure } = await this.send(request, timeoutMs(this.loadMs + test.elapsedMs));
    this.lastCatcher = test;
    if (failure === undefined) return true;
    // This mutant or an earlier one has left state behind in the process.
    await this.restart();
    if (!isRetry) return this.catches(test, mutant, true);
    if ((await this.send(request)).failure === undefined) return true;
    throw new Error(`"${test.name}" fails without a mutant: ${failure}`);
  }

  /** Code that runs while the modules load needs a process of its own. */
  private async checkFromLoad(mutant: number): Promise<Verdict> {
    let { failure } = await this.load(mutant, timeoutMs(this.loadMs));
    for (const { index, elapsedMs } of this.tests) {
      if (failure !== undefined) break;
      ({ failure } = await this.send({ kind: 'run', test: index, mutant }, timeoutMs(elapsedMs)));
    }
    this.stop();
    return failure === undefined ? 'survived' : 'caught';
  }

  private async restart(): Promise<Response> {
    const loaded = await this.load(undefined, UNMUTATED_TIMEOUT_MS);
    if (loaded.failure !== undefined) throw new Error(`the tests do not load: ${loaded.failure}`);
    return loaded;
  }

  private load(mutant: number | undefined, limitMs: number): Promise<Response> {
    const { modules, testUrls, temporaryFolder } = this.suite;
    this.stop();
    this.child = fork(new URL('./worker.js', import.meta.url), {
      env: { ...process.env, NODE_EXTRA_CA_CERTS: undefined, TMPDIR: temporaryFolder },
      execArgv: ['--max-old-space-size=1024', '--single-threaded-gc'],
      stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
    });
    return this.send({ kind: 'load', modules, testUrls, mutant }, limitMs);
  }

  private send(request: Request, limitMs = UNMUTATED_TIMEOUT_MS): Promise<Response> {
    const { child } = this;
    if (child === undefined) throw new Error('the worker is not running');
    return new Promise((resolve) => {
      const finish = (response: Response): void => {
        clearTimeout(timer);
        child.off('message', finish).off('exit', onExit);
        resolve(response);
      };
      const abort = (failure: string): void => {
        this.stop();
        finish({ failure, isFatal: true, testNames: [], hits: [], elapsedMs: 0 });
      };
      const onExit = (): void => abort('the process exited');
      const timer = setTimeout(abort, limitMs, 'timed out');
      child.on('message', finish).on('exit', onExit);
      child.send(request, (error) => error && onExit());
    });
  }
}
