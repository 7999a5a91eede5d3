// Replaces node:test in the worker, because node:test cannot run a test twice. It has the functions
// that this repository's tests use; a test file that imports another one fails to load.

import { mock } from 'node:test';

type Body = (context: object) => unknown;

export const tests: { name: string; body: Body }[] = [];

export function test(name: string, ...rest: [Body] | [{ skip?: unknown }, Body]): void {
  if (rest.length === 1) tests.push({ name, body: rest[0] });
  else if (!rest[0].skip) tests.push({ name, body: rest[1] });
}

export async function runTest(body: Body): Promise<void> {
  const cleanups: (() => unknown)[] = [];
  const after = (cleanup: () => unknown): number => cleanups.push(cleanup);
  const subtest = (_name: string, inner: Body): Promise<void> => runTest(inner);
  try {
    await body({ after, mock, test: subtest, diagnostic() {}, skip() {} });
  } finally {
    mock.reset();
    for (const cleanup of cleanups) await cleanup();
  }
}
