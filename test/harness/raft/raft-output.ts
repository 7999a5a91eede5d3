// What a scenario prints: log lines above a level, nested output indented, and what a turn of the
// core yields in the words of the golden files.

import type { LogLevel } from '../../../src/base/log.js';
import {
  describeEntries,
  describeHardState,
  describeMessage,
  describeSnapshot,
} from './raft-describe.js';
import type { Ready } from '../../../src/raft/raft.js';
import type { Message } from '../../../src/wire/gen/raftpb.js';

const LEVELS: readonly string[] = ['DEBUG', 'INFO', 'WARN', 'ERROR', 'FATAL', 'NONE'];
const QUIET = LEVELS.length - 1;
const LEVEL_OF: Readonly<Record<LogLevel, number>> = {
  debug: 0,
  info: 1,
  warn: 2,
  error: 3,
  panic: 4,
  fatal: 4,
};

export class ScenarioOutput {
  private text = '';
  level = 0;

  write(text: string): void {
    if (this.level !== QUIET) this.text += text;
  }

  logLine(level: LogLevel, text: string): void {
    const number = LEVEL_OF[level];
    if (this.level <= number) this.write(`${LEVELS[number]} ${text}\n`);
  }

  /** False: no such level. */
  setLevel(name: string): boolean {
    const level = LEVELS.indexOf(name.toUpperCase());
    if (level < 0) return false;
    this.level = level;
    return true;
  }

  isQuiet(): boolean {
    return this.level === QUIET;
  }

  /** What `run` prints is moved to the right. */
  indented(run: () => void): void {
    const outer = this.text;
    this.text = '';
    try {
      run();
    } finally {
      const lines = this.text.split('\n');
      if (lines[lines.length - 1] === '') lines.pop();
      this.text = outer + lines.map((line) => `  ${line}\n`).join('');
    }
  }

  take(): string {
    const { text } = this;
    this.text = '';
    return text;
  }
}

export function levelNames(): string {
  return `[${LEVELS.join(' ')}]`;
}

/** `messages`: those to others and, with asynchronous storage, those to the threads. */
export function describeReady(ready: Ready, messages: readonly Message[]): string {
  let text = '';
  const { softState, append, apply } = ready;
  if (softState !== undefined) text += `Lead:${softState.lead} State:${softState.role}\n`;
  if (append?.hardState !== undefined) {
    text += `HardState ${describeHardState(append.hardState)}\n`;
  }
  if (ready.readStates.length > 0) {
    const states = ready.readStates.map(
      ({ index, context }) => `{${index} [${Array.from(context).join(' ')}]}`,
    );
    text += `ReadStates [${states.join(' ')}]\n`;
  }
  if (append !== undefined && append.entries.length > 0) {
    text += `Entries:\n${describeEntries(append.entries)}`;
  }
  if (append?.snapshot !== undefined) text += `Snapshot ${describeSnapshot(append.snapshot)}\n`;
  if (apply !== undefined) text += `CommittedEntries:\n${describeEntries(apply.entries)}`;
  if (messages.length > 0) {
    text += `Messages:\n${messages.map((one) => `${describeMessage(one)}\n`).join('')}`;
  }
  if (text === '') return '<empty Ready>';
  return `Ready MustSync=${append?.mustSync ?? false}:\n${text}`;
}
