// Refuses a path for the member's data that has literal quotes, a comment, a carriage return or
// unexpanded shell syntax. The data would be stored outside its volume, as in a directory named `"`.
// A path that already has data keeps opening.

import { quote } from '../base/quote.js';
import { strayWarning } from '../base/stray-characters.js';
import { entriesOf, isPresent } from '../host/node/node-paths.js';
import type { OptionReader } from './option-reader.js';
import type { OptionName } from './options.js';

interface DataPath {
  readonly flag: OptionName;
  readonly hasData: (value: string) => boolean;
}

const PATHS: readonly DataPath[] = [
  { flag: 'data-dir', hasData: (path) => isPresent(`${path}/member`) },
  { flag: 'wal-dir', hasData: (path) => entriesOf(path).some((name) => name.endsWith('.wal')) },
  { flag: 'backup-url', hasData: isUsableArchive },
  { flag: 'audit-log', hasData: isPresent },
];

export function strayPathError(read: OptionReader): string | undefined {
  for (const { flag, hasData } of PATHS) {
    const value = read.text(flag);
    const problem = strayWarning(`--${flag}`, value);
    if (problem !== undefined && !hasData(value))
      return `refusing to store data in ${quote(value)}: ${problem}`;
  }
  return undefined;
}

/** An object store has no volume to miss, and the driver reports an invalid URL. */
function isUsableArchive(url: string): boolean {
  return !/^file:/i.test(url) || !URL.canParse(url) || entriesOf(new URL(url)).length > 0;
}
