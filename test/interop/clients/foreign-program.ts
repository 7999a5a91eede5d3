// A program of others' making beside a server: started with the server's address, it says one line
// for each thing that it did and checked ("ok NAME", or "FAILED NAME: why"), and ends with 0. The
// line "restart" asks for the server to be killed and started again on the same data.
//
// Where a tool is missing a test is skipped with one plain line; under CI=true that is a failure.

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import type { MemberProcess } from '../../harness/member-process.js';

export interface ForeignProgram {
  readonly name: string;
  readonly command: string;
  readonly args: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  /** How many things it does: one that ends early, with 0 or not, has not shown the others. */
  readonly steps: number;
}

/** Many times what any of them takes on a busy machine. */
const PROGRAM_TIMEOUT_MS = 300_000;

export async function runBeside(
  member: Pick<MemberProcess, 'kill9' | 'start'>,
  program: ForeignProgram,
): Promise<void> {
  const startedMs = Date.now();
  const child = spawn(program.command, [...program.args], {
    stdio: ['pipe', 'pipe', 'pipe'],
    env: { ...process.env, ...program.env },
    timeout: PROGRAM_TIMEOUT_MS,
    killSignal: 'SIGKILL',
  });
  const ended = new Promise<number | null>((resolve, reject) => {
    child.once('error', reject);
    child.once('close', resolve);
  });
  let complaints = '';
  child.stderr.on('data', (chunk: Buffer) => {
    complaints += chunk.toString('utf8');
  });
  // A program that failed no longer listens; what it said tells why.
  child.stdin.on('error', () => undefined);
  const said: string[] = [];
  for await (const line of createInterface({ input: child.stdout })) {
    if (line === 'restart') {
      await member.kill9();
      await member.start();
      child.stdin.write('restarted\n');
    } else {
      said.push(line);
    }
  }
  const code = await ended;
  const all = `${program.name}:\n${said.join('\n')}\n${complaints.slice(-4096)}`;
  assert.equal(code, 0, all);
  const done = said.filter((line) => line.startsWith('ok ')).length;
  assert.equal(done, program.steps, all);
  const seconds = ((Date.now() - startedMs) / 1000).toFixed(1);
  console.log(`${program.name}: ran ${done} of ${program.steps} steps in ${seconds} s`);
}
