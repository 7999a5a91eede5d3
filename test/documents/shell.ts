// A program that a reader would have before him: what it is told, what it says, and its end with
// all that it has started.

import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';

const TIMEOUT_MS = 120_000;
const LOOK_MS = 10;
/** Said by itself when a block is over. */
export const MARK = '-- the block is over --';

/** Whether the output is what the page shows; `isWhole`: and nothing follows. */
export function shows(printed: readonly string[], output: string, isWhole: boolean): boolean {
  const lines = printed.map((line) => {
    return line
      .split('…')
      .map((part) => part.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&'))
      .join('[^]*?');
  });
  return new RegExp(`^\\s*${lines.join('\\s*')}${isWhole ? '\\s*$' : ''}`).test(output);
}

export class Shell {
  output = '';
  complaints = '';
  exitCode: number | null | undefined;
  private readonly child: ChildProcess;
  private readonly closed: Promise<unknown>;

  constructor(command: readonly string[], surroundings: { cwd: string; env: NodeJS.ProcessEnv }) {
    // A group of its own, so that all of it can be ended.
    const options = { ...surroundings, detached: true, stdio: 'pipe' } as const;
    this.child = spawn(command[0] ?? '', command.slice(1), options);
    this.child.stdout?.on('data', (bytes: Buffer) => {
      this.output += bytes.toString();
    });
    this.child.stderr?.on('data', (bytes: Buffer) => {
      this.complaints += bytes.toString();
    });
    this.child.on('exit', (code) => {
      this.exitCode = code;
    });
    this.child.stdin?.on('error', () => undefined);
    this.closed = once(this.child, 'close');
  }

  /** Tells it to do a block, and gives what that prints. */
  async do(line: string, place: string): Promise<string> {
    this.output = '';
    this.complaints = '';
    this.say(line);
    await this.until(
      () => this.output.includes(`${MARK}\n`),
      () => `${place} did not end well`,
    );
    // The reporter of node:test can still write after the mark.
    return this.output.slice(0, this.output.indexOf(`${MARK}\n`));
  }

  say(line: string): void {
    this.child.stdin?.write(`${line}\n`);
  }

  /** A server tells its log, everything else its output. */
  hasSaid(printed: readonly string[]): boolean {
    return [this.output, this.complaints].some((text) => shows(printed, text, false));
  }

  async until(isTrue: () => boolean, what: () => string): Promise<void> {
    const endMs = Date.now() + TIMEOUT_MS;
    while (!isTrue()) {
      const words = `${what()}\nprinted:\n${this.output}\n${this.complaints.slice(-4000)}`;
      assert.ok(this.exitCode === undefined && Date.now() < endMs, words);
      await new Promise((resolve) => setTimeout(resolve, LOOK_MS));
    }
  }

  /** It has nothing more to do, and must see that by itself. */
  async finish(place: string): Promise<void> {
    this.child.stdin?.end();
    const timer = setTimeout(() => this.kill(), TIMEOUT_MS);
    await this.closed;
    clearTimeout(timer);
    assert.equal(this.exitCode, 0, `${place} does not end:\n${this.complaints}`);
  }

  async end(): Promise<void> {
    this.kill();
    await this.closed;
  }

  private kill(): void {
    const { pid } = this.child;
    if (pid === undefined) return;
    try {
      process.kill(-pid, 'SIGKILL');
    } catch {
      // All of it has ended.
    }
  }
}
