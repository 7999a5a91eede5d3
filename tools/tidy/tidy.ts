// Enforces the structural rules: layers, no import cycles, a core free of Node and global clocks,
// a head comment in every file, no banned names, no unused exports, at most 40 files in a folder,
// no import from another test suite, and no assertion that accepts any error. File and function sizes
// are only reported. `npm run tidy` prints the report; test/tidy.quick.test.ts fails on any violation.

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { isBuiltin } from 'node:module';
import { dirname, join, relative } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import ts from 'typescript-api';
import { type FileLinks, linksOf, testOnlyExports, unusedExports } from './tidy-links.js';
import { importOrderViolations } from './tidy-cycles.js';
import { crowdedFolders, suiteImports } from './tidy-layout.js';
import { testViolation } from './tidy-tests.js';

const LARGEST_LISTED = 10;

/** Rooms in order; imports point to a strictly lower rank or stay in their room. */
const RANKS: Readonly<Record<string, number>> = {
  base: 0,
  host: 1,
  wire: 2,
  rpc: 3,
  raft: 4,
  storage: 4,
  mvcc: 5,
  lease: 5,
  auth: 5,
  cluster: 5,
  peer: 5,
  client: 5,
  tracing: 5,
  config: 6,
  server: 7,
  api: 8,
  backup: 8,
  embed: 9,
  format: 9,
  proxy: 9,
  restore: 9,
  transfer: 9,
  cli: 10,
  sim: 10,
  console: 10,
};

/** A page in a browser: clocks and promises are its own, and the server is far away. */
const BROWSER_ROOM = 'console';
/** Runs in the console and in the programs, so the console's rules apply to it. */
const PORTABLE_ROOM = 'format';
/** The web client and its messages, the code that etcdctl shares, and the types of the console's routes. */
const BROWSER_MAY_IMPORT =
  /^src\/(format\/.*|base\/operator-advice|client\/(web\/(web|gateway|json-messages)|admin\/(doctor\/.*|rollback|undo|import|lease-rule|lock-keys|tenant-recovery|export-lines|export-parser|batches|traffic)|calls\/(etcd-error|response-stream))|wire\/(console-messages|method|gen\/.*))\.ts$/;

/** Rooms that may use promises and Node at their edge. */
const EDGE_ROOMS = new Set(['cli', 'embed', 'client']);
const NODE_ROOMS = new Set(['host', 'cli']);
/** Programs of other rooms: where arguments and output enter. */
const NODE_FILES = new Set(['src/sim/runner.ts', 'src/sim/runner-flags.ts']);
/** raft is pure: of lower rooms it may use base and the codec of its own messages, nothing else. */
const RAFT_MAY_IMPORT = /^(base\/|raft\/|wire\/gen\/raftpb|wire\/protobuf)/;

const BANNED_FILE_NAMES = /(^|-)(utils?|helpers?|common|manager|impl|misc)(-|\.|$)/;
const GLOBALS_OF_HOST = new RegExp(
  '\\b(Date\\.now|new Date|Math\\.random|setTimeout|setInterval|setImmediate|queueMicrotask' +
    '|process\\.\\w+|performance\\.now|require(?=\\()|crypto\\.(getRandomValues|randomUUID))\\b',
);

export interface FileReport {
  readonly path: string;
  readonly lines: number;
  readonly commentLines: number;
  readonly functions: readonly { readonly name: string; readonly lines: number }[];
  readonly assertions: number;
  readonly imports: readonly string[];
  readonly links: FileLinks;
  readonly casts: number;
  readonly testViolations: readonly string[];
}

export interface TidyResult {
  readonly files: readonly FileReport[];
  readonly complaints: readonly string[];
}

/** Reads every TypeScript file under `root`/src, tools, test, bench and judges it. */
export function tidy(root: string): TidyResult {
  const files: FileReport[] = [];
  const complaints = crowdedFolders(root);
  for (const path of sourceFiles(root)) {
    const text = readFileSync(join(root, path), 'utf8');
    const report = reportOf(path, text);
    files.push(report);
    complaints.push(...suiteImports(path, report.imports), ...report.testViolations);
    for (const complaint of complaintsOf(report, text)) complaints.push(`${path}: ${complaint}`);
  }
  complaints.push(
    ...importOrderViolations(new Map(files.map(({ path, imports }) => [path, imports]))),
  );
  const links = new Map(files.map((file) => [file.path, file.links]));
  complaints.push(...unusedExports(links), ...testOnlyExports(links));
  return { files, complaints };
}

function sourceFiles(root: string): string[] {
  return ['src', 'tools', 'test', 'bench']
    .filter((folder) => existsSync(join(root, folder)))
    .flatMap((folder) =>
      readdirSync(join(root, folder), { recursive: true })
        .map((name) => join(folder, String(name)))
        .filter((name) => /\.tsx?$/.test(name)),
    )
    .sort();
}

function reportOf(path: string, text: string): FileReport {
  const source = ts.createSourceFile(path, text, ts.ScriptTarget.Latest, true);
  const functions: { name: string; lines: number }[] = [];
  const imports: string[] = [];
  let assertions = 0;
  let casts = 0;
  const testViolations: string[] = [];
  const visit = (node: ts.Node): void => {
    const violation = testViolation(node);
    if (violation !== undefined) {
      const { line } = source.getLineAndCharacterOfPosition(node.getStart(source));
      testViolations.push(`${path}:${line + 1}: ${violation}`);
    }
    if (ts.isFunctionLike(node) && 'body' in node && node.body !== undefined) {
      functions.push({ name: nameOf(node, source), lines: linesOf(node, source) });
    }
    if (ts.isImportDeclaration(node) || ts.isExportDeclaration(node)) {
      const target = node.moduleSpecifier;
      if (target !== undefined && ts.isStringLiteral(target)) imports.push(target.text);
    }
    if (ts.isCallExpression(node) && node.expression.kind === ts.SyntaxKind.ImportKeyword) {
      const [target] = node.arguments;
      if (target !== undefined && ts.isStringLiteralLike(target)) imports.push(target.text);
    }
    if (ts.isImportTypeNode(node)) imports.push(node.argument.getText(source).slice(1, -1));
    if (ts.isCallExpression(node) && /^(assert|fail)$/.test(node.expression.getText(source))) {
      assertions += 1;
    }
    if (ts.isNonNullExpression(node)) casts += 1;
    if (ts.isAsExpression(node) && node.type.getText(source) !== 'const') casts += 1;
    ts.forEachChild(node, visit);
  };
  visit(source);
  const lines = text.split('\n');
  return {
    // An import does not show whether its target has JSX.
    path: path.replace(/\.tsx$/, '.ts'),
    lines: lines.length - 1,
    commentLines: lines.filter((line) => /^\s*(\/\/|\/\*|\*)/.test(line)).length,
    functions,
    assertions,
    imports: imports.map((target) => resolveImport(path, target)),
    links: linksOf(source, (target) => resolveImport(path, target)),
    casts,
    testViolations,
  };
}

function nameOf(node: ts.Node, source: ts.SourceFile): string {
  const named = node as { readonly name?: ts.Node };
  if (named.name !== undefined) return named.name.getText(source);
  const parent = node.parent as ts.Node & { readonly name?: ts.Node };
  return parent?.name?.getText(source) ?? '(anonymous)';
}

function linesOf(node: ts.Node, source: ts.SourceFile): number {
  const first = source.getLineAndCharacterOfPosition(node.getStart(source)).line;
  return source.getLineAndCharacterOfPosition(node.getEnd()).line - first + 1;
}

function resolveImport(from: string, target: string): string {
  if (!target.startsWith('.')) return target;
  return join(dirname(from), target).replace(/\.js$/, '.ts');
}

function complaintsOf(report: FileReport, text: string): string[] {
  if (report.path.startsWith('src/wire/gen/')) return [];
  const isTest = report.path.endsWith('.test.ts') || report.path.startsWith('test/');
  const complaints: string[] = [];
  if (!/^(#!.*\n)?\/\//.test(text)) complaints.push('no head comment');
  const file = report.path.split('/').pop() ?? '';
  if (BANNED_FILE_NAMES.test(file)) complaints.push('banned file name');
  if (!isTest && report.path.startsWith('src/')) complaints.push(...roomComplaints(report, text));
  return complaints;
}

function roomOf(path: string): string | undefined {
  return /^src\/(\w+)\//.exec(path)?.[1];
}

function roomComplaints(report: FileReport, text: string): string[] {
  const complaints: string[] = [];
  const room = roomOf(report.path);
  const rank = room === undefined ? undefined : RANKS[room];
  if (room === undefined || rank === undefined) return ['in no known module'];
  const mayUseNode = NODE_ROOMS.has(room) || NODE_FILES.has(report.path);
  const runsInBrowser = room === BROWSER_ROOM || room === PORTABLE_ROOM;
  for (const target of report.imports) {
    // Any package may use Node, so the core imports none. The console's packages run in a browser.
    const isForeign = runsInBrowser ? isBuiltin(target) : !target.startsWith('src/');
    if ((isForeign && !mayUseNode) || /^(test|tools|bench)\//.test(target))
      complaints.push(`imports ${target}`);
    const targetRoom = roomOf(target);
    if (targetRoom === undefined || targetRoom === room) continue;
    if (runsInBrowser && !BROWSER_MAY_IMPORT.test(target)) {
      complaints.push(`imports ${target}: a page knows the server over HTTP only`);
    }
    const targetRank = RANKS[targetRoom] ?? 99;
    if (targetRank >= rank) complaints.push(`imports ${target}: not a lower layer`);
    if (rank <= RANKS.api && target.startsWith('src/client/admin/')) {
      complaints.push(`imports ${target}: client/admin is for tools; move shared code to base`);
    }
    if (room === 'raft' && !RAFT_MAY_IMPORT.test(target.slice('src/'.length))) {
      complaints.push(`imports ${target}: raft is pure`);
    }
  }
  const code = withoutComments(text);
  if (!mayUseNode && !runsInBrowser) {
    const used = GLOBALS_OF_HOST.exec(code)?.[0];
    if (used !== undefined) complaints.push(`uses ${used}: only host may`);
  }
  if (rank <= RANKS.api && !EDGE_ROOMS.has(room) && room !== 'host') {
    const used = /\b(async|await|Promise)\b|function\*/.exec(code)?.[0];
    if (used !== undefined) complaints.push(`uses ${used}: the core is callbacks only`);
  }
  if (/:\s*any\b|<any>|\bas any\b/.test(code)) complaints.push('uses any');
  if (/^(let|var) /m.test(code)) complaints.push('module-level mutable state');
  if (/\b(TODO|FIXME|XXX)\b/.test(text)) complaints.push('unfinished-work mark');
  return complaints;
}

/** The code with comments and string contents blanked, so that words in them do not count. */
function withoutComments(text: string): string {
  return text
    .replace(/\/\*[\s\S]*?\*\//g, ' ')
    .replace(/(^|[^:'"`])\/\/.*$/gm, '$1')
    .replace(/'(?:[^'\\\n]|\\.)*'/g, "''")
    .replace(/"(?:[^"\\\n]|\\.)*"/g, '""');
}

function roomsOf(files: readonly FileReport[]): [string, FileReport[]][] {
  const rooms = Object.keys(RANKS).map((room): [string, FileReport[]] => [
    room,
    files.filter((file) => roomOf(file.path) === room),
  ]);
  return rooms.filter(([, all]) => all.length > 0);
}

function percentile(sorted: readonly number[], share: number): number {
  return sorted[Math.min(sorted.length - 1, Math.floor(sorted.length * share))] ?? 0;
}

function printLargest(title: string, items: FileReport['functions']): void {
  console.log(`largest ${title}:`);
  const largest = items.toSorted((a, b) => b.lines - a.lines).slice(0, LARGEST_LISTED);
  for (const { name, lines } of largest) console.log(`  ${lines} ${name}`);
}

function printReport(result: TidyResult): void {
  const core = result.files.filter(
    (file) =>
      file.path.startsWith('src/') &&
      !file.path.startsWith('src/wire/gen/') &&
      !file.path.endsWith('.test.ts'),
  );
  const sizes = core.map((file) => file.lines).sort((a, b) => a - b);
  const functions = core
    .flatMap((file) => file.functions.map((one) => one.lines))
    .sort((a, b) => a - b);
  const sum = (pick: (file: FileReport) => number): number =>
    core.reduce((total, file) => total + pick(file), 0);
  const lines = sum((file) => file.lines);
  const row = (name: string, values: readonly number[]): void =>
    console.log(
      `${name}: ${values.length}, median ${percentile(values, 0.5)}, p95 ${percentile(values, 0.95)}, max ${values.at(-1) ?? 0}`,
    );
  row('files (lines)', sizes);
  row('functions (lines)', functions);
  console.log(
    `lines ${lines}, comments ${Math.round((100 * sum((f) => f.commentLines)) / lines)} %`,
  );
  console.log(
    `assertions per function ${(sum((f) => f.assertions) / functions.length).toFixed(2)}`,
  );
  console.log(`casts and ! per 1000 lines ${((1000 * sum((f) => f.casts)) / lines).toFixed(1)}`);
  for (const [room, files] of roomsOf(core)) {
    const all = files.reduce((total, file) => total + file.lines, 0);
    const comments = files.reduce((total, file) => total + file.commentLines, 0);
    console.log(`  ${room}: ${all} lines, comments ${Math.round((100 * comments) / all)} %`);
  }
  printLargest(
    'files',
    core.map(({ path, lines }) => ({ name: path, lines })),
  );
  printLargest(
    'functions',
    core.flatMap(({ path, functions }) =>
      functions.map(({ name, lines }) => ({ name: `${path}: ${name}`, lines })),
    ),
  );
  for (const complaint of result.complaints) console.log(`violation: ${complaint}`);
  console.log(`${result.complaints.length} violations`);
}

if (process.argv[1] !== undefined && import.meta.url === pathToFileURL(process.argv[1]).href) {
  const root = join(dirname(fileURLToPath(import.meta.url)), '..', '..', '..');
  const result = tidy(relative(process.cwd(), root) || '.');
  printReport(result);
  process.exitCode = result.complaints.length === 0 ? 0 : 1;
}
