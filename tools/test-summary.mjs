// A reporter for node:test that prints what failed, with its error, and one closing line of counts:
// `N passed, N failed`. What passes stays silent, but for lines of "ran N of N" and, with
// TEST_FIGURES=true, all that it prints. TEST_TIMES=true lists the tests that take over 300 ms.
// Files that take over 15 s are always listed. With CI=true, a skip fails unless it is listed here.

import { relative, resolve } from 'node:path';

const LISTED_FILE_MS = 15_000;
const STDERR_CHARACTERS = 4000;
const TOLD = process.env.TEST_FIGURES === 'true' ? /./ : /ran \d+ of \d+|skipped:/;
const LISTED_MS = process.env.TEST_TIMES === 'true' ? 300 : Number.POSITIVE_INFINITY;

/** Tests that need a newer Node than the oldest supported one, and that run on the others. */
const ALLOWED_SKIPS = new Set(['two processes may listen on one port if both say so']);

function skipLine(name, reason) {
  if (process.env.CI !== 'true' || ALLOWED_SKIPS.has(name)) return `skipped: ${name} ${reason}\n`;
  process.exitCode = 1;
  return `not ok: ${name} was skipped, which CI does not allow: ${reason}\n`;
}

function* coverageLines({ files, totals }) {
  const row = (name, { coveredLinePercent, coveredBranchPercent, coveredFunctionPercent }) => {
    const percents = [coveredLinePercent, coveredBranchPercent, coveredFunctionPercent];
    return `${percents.map((percent) => percent.toFixed(0).padStart(9)).join('')}  ${name}\n`;
  };
  yield '  lines % branches functions\n';
  for (const file of files) yield row(relative('.', file.path), file);
  yield row('all files', totals);
}

export default async function* summary(source) {
  let passed = 0;
  let failed = 0;
  let skipped = 0;
  const stderrOf = new Map();
  for await (const event of source) {
    if (event.type === 'test:coverage') yield* coverageLines(event.data.summary);
    if (event.type === 'test:stderr') {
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
    if (event.type === 'test:complete' && resolve(event.data.name) === event.data.file) {
      const fileMs = event.data.details.duration_ms;
      if (fileMs > LISTED_FILE_MS) {
        yield `slow file: ${Math.round(fileMs / 1000)} s ${relative('dist', event.data.file)}\n`;
      }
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
      yield `not ok: ${event.data.file ?? ''} ${event.data.name}\n${cause?.stack ?? cause}\n`;
      // A file that throws while it loads says why only there.
      yield stderrOf.get(resolve(event.data.name)) ?? '';
    }
    if (event.type === 'test:pass' && event.data.details?.type !== 'suite') {
      const reason = event.data.skip ?? event.data.todo;
      if (reason === undefined) passed += 1;
      else {
        skipped += 1;
        yield skipLine(event.data.name, reason);
      }
    }
  }
  yield `${passed} passed, ${failed} failed${skipped > 0 ? `, ${skipped} skipped` : ''}\n`;
}
