// Runs interop/fleet: many clientv3 programs, divided among a few processes. Its source lists the commands.

import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { findInteropProgram } from '../oracles.js';

/** Each program has a socket for each member, and a process has a limit on open files. */
const PROGRAMS_PER_PROCESS = 2500;

/** Counts by error text. */
export type Losses = Readonly<Record<string, number>>;

export interface ProgramsOptions {
  readonly programsCount: number;
  readonly usersCount: number;
  readonly endpoints: readonly string[];
}

type Command = 'start' | 'hold' | 'held' | 'release' | `${'watches' | 'sessions'} ${number}`;

export class FleetPrograms {
  private readonly children: ChildProcess[] = [];
  private readonly outputs: AsyncIterator<string>[] = [];

  constructor({ programsCount, usersCount, endpoints }: ProgramsOptions) {
    const path = findInteropProgram('fleet') ?? assert.fail('the fleet needs Go');
    for (let first = 0; first < programsCount; first += PROGRAMS_PER_PROCESS) {
      const count = Math.min(PROGRAMS_PER_PROCESS, programsCount - first);
      const flags = { first, count, users: usersCount };
      const args = Object.entries(flags).map(([name, value]) => `-${name}=${value}`);
      const child = spawn(path, [...args, ...endpoints], {
        stdio: ['pipe', 'pipe', 'inherit'],
        // The programs share the cores with the members, so they should rarely collect garbage.
        env: { GOGC: '400', ...process.env },
      });
      this.children.push(child);
      this.outputs.push(createInterface(child.stdout)[Symbol.asyncIterator]());
    }
  }

  /** Resolves when all processes have carried out the command. */
  async run(command: Command): Promise<Losses> {
    for (const child of this.children) child.stdin?.write(`${command}\n`);
    const losses: Record<string, number> = {};
    for (const output of this.outputs) {
      const line = (await output.next()).value ?? assert.fail(`the fleet exited in "${command}"`);
      for (const [text, count] of Object.entries<number>(JSON.parse(line)))
        losses[text] = (losses[text] ?? 0) + count;
    }
    return losses;
  }

  kill(): void {
    for (const child of this.children) child.kill('SIGKILL');
  }
}
