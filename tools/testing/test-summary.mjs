// A reporter for node:test that prints what failed, with its error, and one closing line of counts:
// `N passed, N failed`. What passes stays silent, but for lines of "ran N of N" and, with
// TEST_FIGURES=true, all that it prints. TEST_TIMES=true lists the tests that take over 300 ms.
// With TEST_STRICT=true, a skip fails unless it is listed here.
// TEST_STDERR=true shows the tests' standard error as it comes.
// A file without tests fails, and so does a run in which no test ran.

import { relative, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { sourceOf } from './command-line.mjs';
import { withSourceLines } from './stack-traces.mjs';

const STDERR_CHARACTERS = 4000;
const TOLD = process.env.TEST_FIGURES === 'true' ? /./ : /ran \d+ of \d+|skipped:/;
const LISTED_MS = process.env.TEST_TIMES === 'true' ? 300 : Number.POSITIVE_INFINITY;

/** Tests that need a newer Node than the oldest supported one, and that run on the others. */
const ALLOWED_SKIPS = new Set(['two processes may listen on one port if both say so']);

const HAS_NAME_PATTERN = process.execArgv.some((arg) => arg.startsWith('--test-name-pattern'));
/** How Node 20 reports a test that the pattern excludes. Later versions omit it. */
const FILTERED = 'test name does not match pattern';

function failureLine(text) {
  process.exitCode = 1;
  return `not ok: ${text}\n`;
}

/** The stack traces of an error and its causes, without Node's own frames. */
function describeError(error) {
  const text = String(error?.stack ?? error).replace(/\n +at (.* \(|async )?node:.*/g, '');
  return error?.cause ? `${text}\ncaused by: ${describeError(error.cause)}` : text;
}

/** With source maps, Node reports some files by URL. */
const pathOf = (file) => sourceOf(file.startsWith('file:') ? fileURLToPath(file) : file);

function skipLine(name, reason) {
  if (process.env.TEST_STRICT !== 'true' || ALLOWED_SKIPS.has(name))
    return `skipped: ${name} ${reason}\n`;
  return failureLine(`${name} was skipped, which CI does not allow: ${reason}`);
}

function* coverageLines({ files, totals }) {
  const row = (name, { coveredLinePercent, coveredBranchPercent, coveredFunctionPercent }) => {
    const percents = [coveredLinePercent, coveredBranchPercent, coveredFunctionPercent];
    return `${percents.map((percent) => percent.toFixed(0).padStart(9)).join('')}  ${name}\n`;
  };
  if (files.length === 0) return yield failureLine('the tests loaded none of the selected sources');
  yield '  lines % branches functions\n';
  for (const file of files) yield row(relative('.', file.path), file);
  yield row('all files', totals);
}

export default async function* summary(source) {
  let passed = 0;
  let failed = 0;
  let skipped = 0;
  const stderrOf = new Map();
  const failedFiles = new Set();
  for await (const event of source) {
    if (event.type === 'test:coverage') yield* coverageLines(event.data.summary);
    if (event.type === 'test:stderr') {
      if (process.env.TEST_STDERR === 'true') {
        yield event.data.message;
        continue;
      }
      const file = resolve(event.data.file);
      stderrOf.set(
        file,
        `${stderrOf.get(file) ?? ''}${event.data.message}`.slice(-STDERR_CHARACTERS),
      );
    }
    if (event.type === 'test:diagnostic' && /ran \d+ of \d+/.test(event.data.message)) {
      yield `${event.data.message}\n`;
    }
    if (event.type === 'test:stdout' && TOLD.test(event.data.message)) {
      yield event.data.message;
    }
    const durationMs = event.type === 'test:pass' ? event.data.details.duration_ms : 0;
    if (durationMs > LISTED_MS && event.data.nesting === 0) {
      yield `${Math.round(durationMs)} ms ${event.data.file} ${event.data.name}\n`;
    }
    if (event.type === 'test:fail') {
      const isFile = event.data.details?.type === 'suite';
      if (!isFile) failed += 1;
      const error = event.data.details?.error;
      const cause = error?.cause ?? error;
      const [path, text] = [pathOf(event.data.file ?? ''), describeError(cause)];
      if (path.endsWith('.test.ts')) failedFiles.add(path);
      yield `not ok: ${path} ${event.data.name}\n${withSourceLines(text)}\n`;
      // A file that throws while it loads says why only there.
      yield withSourceLines(stderrOf.get(resolve(event.data.name)) ?? '');
    }
    const reason = event.data?.skip ?? event.data?.todo;
    // A skipped `describe` reports none of its tests, so it counts as one.
    if (event.type === 'test:pass' && (event.data.details?.type !== 'suite' || reason)) {
      if (resolve(event.data.name) === event.data.file) {
        // Node reports a file as a test of its own only if it contained none.
        if (!HAS_NAME_PATTERN) yield failureLine(`${pathOf(event.data.file)} ran no test`);
      } else if (reason === undefined) passed += 1;
      else if (reason !== FILTERED) {
        skipped += 1;
        yield skipLine(event.data.name, reason);
      }
    }
  }
  // A tier runs each file alone, and checks its own totals.
  const isSkippedFile = skipped > 0 && process.env.TEST_TIER !== undefined;
  if (passed + failed === 0 && !isSkippedFile) yield failureLine('no test ran');
  const tier = process.env.TEST_TIER === 'deep' ? 'TEST_TIER=deep ' : '';
  for (const path of failedFiles)
    yield `to repeat: ${tier}SEED=${process.env.SEED ?? 1} npm test -- ${path}\n`;
  yield `${passed} passed, ${failed} failed${skipped > 0 ? `, ${skipped} skipped` : ''}\n`;
}
