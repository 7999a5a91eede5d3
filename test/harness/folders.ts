// Temporary folders of interop tests: made under the system's own, removed with the test.

import { mkdtempSync, realpathSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';

/** A fresh folder that lives as long as the test. KEEP_FOLDERS leaves it for a look inside. */
export function temporaryFolder(t: TestContext, name: string): string {
  // On macOS the path has a symbolic link, which a process's working directory does not show.
  const folder = mkdtempSync(join(realpathSync(tmpdir()), `etcd-interop-${name}-`));
  const remove = (): void => {
    // Processes of a program that was killed may still write for a moment.
    const options = { recursive: true, force: true, maxRetries: 10 };
    if (process.env.KEEP_FOLDERS === undefined) rmSync(folder, options);
    else console.log(`kept ${folder}`);
  };
  // A hook that another hook adds runs last, after those that stop the servers in the folder.
  t.after(() => t.after(remove));
  return folder;
}
