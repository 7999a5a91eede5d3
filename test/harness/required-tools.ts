// Programs that tests need. On a developer's machine a missing one skips its tests; in CI it fails.

import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';

export function findTool(name: string): string | undefined {
  const folders = [...(process.env.PATH ?? '').split(delimiter), '/usr/sbin'];
  return folders.map((folder) => join(folder, name)).find((path) => existsSync(path));
}

/** The `skip` option of a test that needs `name`, by default a program: false, or the reason. */
export function requireTool(
  name: string,
  isPresent = findTool(name) !== undefined,
): false | string {
  if (isPresent) return false;
  if (process.env.TEST_STRICT === 'true') throw new Error(`CI needs ${name}; see .ci/run`);
  return `needs ${name}`;
}
