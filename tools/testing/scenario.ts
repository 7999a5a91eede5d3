// Runs data-driven scenario files: `npm run scenario -- KIND FILE…`.
//
//   KIND   raft/interaction, raft/quorum or raft/confchange
//   FILE   a file, or a folder whose *.txt are run; without one, the folder of golden files
//
// Prints a difference for each directive that does not print what the file says, and "ran N of N"
// at the end, where the first N counts the directives that were as expected. Exit 1 if any differs.

import { existsSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import {
  goldenFolder,
  isScenarioKind,
  runScenarioFile,
  scenarioKinds,
} from '../../test/harness/raft/raft-golden.js';

function usage(complaint: string): never {
  console.error(complaint);
  console.error(`usage: npm run scenario -- ${scenarioKinds().join('|')} FILE...`);
  process.exit(2);
}

function filesOf(path: string): string[] {
  if (!existsSync(path)) usage(`no such file: ${path}`);
  if (!statSync(path).isDirectory()) return [path];
  const names = readdirSync(path).filter((name) => name.endsWith('.txt'));
  return names.sort().map((name) => join(path, name));
}

const [kind = '', ...given] = process.argv.slice(2);
if (!isScenarioKind(kind)) usage(`unknown kind of scenario: ${kind || '(none)'}`);
const files = (given.length > 0 ? given : [goldenFolder(kind)]).flatMap(filesOf);

let ran = 0;
let passed = 0;
for (const file of files) {
  const { directives, differences } = runScenarioFile(kind, file);
  ran += directives;
  passed += directives - differences.length;
  for (const difference of differences) console.log(`${difference}\n`);
}
console.log(`ran ${passed} of ${ran}`);
if (ran === 0) usage('no directives in these files');
process.exitCode = passed === ran ? 0 : 1;
