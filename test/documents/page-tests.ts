// Runs the examples of pages in a process of their own (run-page.ts). blocks.ts has the rules.

import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { findOracles, skipWithout } from '../harness/oracles.js';
import { hasNamespaces } from '../harness/own-namespaces.js';

const RUN = fileURLToPath(new URL('run-page.js', import.meta.url));

export const skip = hasNamespaces() ? skipWithout(findOracles()) : 'namespaces cannot be made here';

/** Rejects unless every example works and prints what its page shows. */
export async function runPages(names: readonly string[]): Promise<void> {
  const { stdout } = await promisify(execFile)(process.execPath, [RUN, ...names]);
  console.log(stdout.trimEnd());
}
