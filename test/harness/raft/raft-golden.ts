// Runs scenario files of the three raft kinds and compares what they print, byte for byte.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Directive, parseDirectives } from './raft-datadriven.js';
import { interactionRunner } from './raft-interaction.js';
import { confChangeRunner, quorumRunner } from './raft-small.js';
import { execFileSync } from 'node:child_process';
import { ROOT } from '../oracles.js';

export type ScenarioKind = 'raft/interaction' | 'raft/quorum' | 'raft/confchange';

/** State lives for one file. */
const RUNNERS: Readonly<Record<ScenarioKind, () => (directive: Directive) => string>> = {
  'raft/interaction': interactionRunner,
  'raft/quorum': quorumRunner,
  'raft/confchange': confChangeRunner,
};

const GOLDEN_FOLDERS: Readonly<Record<ScenarioKind, string>> = {
  'raft/interaction': 'testdata',
  'raft/quorum': 'quorum/testdata',
  'raft/confchange': 'confchange/testdata',
};

/** The golden files in the Raft module that interop/go.mod requires. Needs Go. */
export function goldenFolder(kind: ScenarioKind): string {
  const download = execFileSync('go', ['mod', 'download', '-json', 'go.etcd.io/raft/v3'], {
    cwd: join(ROOT, 'interop'),
    encoding: 'utf8',
  });
  return join(JSON.parse(download).Dir, GOLDEN_FOLDERS[kind]);
}

export interface ScenarioResult {
  readonly directives: number;
  /** Empty if everything was as expected. */
  readonly differences: readonly string[];
}

export function isScenarioKind(text: string): text is ScenarioKind {
  return Object.hasOwn(RUNNERS, text);
}

export function scenarioKinds(): readonly string[] {
  return Object.keys(RUNNERS);
}

export function runScenarioFile(kind: ScenarioKind, path: string): ScenarioResult {
  const directives = parseDirectives(readFileSync(path, 'utf8'));
  const run = RUNNERS[kind]();
  const differences: string[] = [];
  for (const directive of directives) {
    const actual = withNewline(runGuarded(run, directive));
    if (actual === directive.expected) continue;
    const place = `${path}:${directive.line}: ${directive.command}`;
    differences.push(`${place}\n${lineDifference(directive.expected, actual)}`);
  }
  return { directives: directives.length, differences };
}

/** What every directive of the file prints: for comparisons with another runner. */
export function runScenarioText(kind: ScenarioKind, text: string): string[] {
  const run = RUNNERS[kind]();
  return parseDirectives(text).map((directive) => withNewline(run(directive)));
}

function withNewline(text: string): string {
  return text === '' || text.endsWith('\n') ? text : `${text}\n`;
}

/** A core that stops is a difference of this directive, not the end of the run. */
function runGuarded(run: (directive: Directive) => string, directive: Directive): string {
  try {
    return run(directive);
  } catch (error) {
    return `stopped: ${error instanceof Error ? (error.stack ?? error.message) : String(error)}`;
  }
}

function lineDifference(expected: string, actual: string): string {
  const wanted = expected.split('\n');
  const found = actual.split('\n');
  let start = 0;
  while (start < wanted.length && wanted[start] === found[start]) start += 1;
  let tail = 0;
  while (
    tail < Math.min(wanted.length, found.length) - start &&
    wanted[wanted.length - 1 - tail] === found[found.length - 1 - tail]
  ) {
    tail += 1;
  }
  const context = wanted.slice(Math.max(0, start - 3), start).map((line) => `  ${line}`);
  const minus = wanted.slice(start, wanted.length - tail).map((line) => `- ${line}`);
  const plus = found.slice(start, found.length - tail).map((line) => `+ ${line}`);
  return [...context, ...minus, ...plus].join('\n');
}
