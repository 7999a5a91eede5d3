// The flags that `get`, `ls` and `du` have in both etcdctl and etcdutl.

import { type FlagRow, flag } from '../command/flag-row.js';

export const HEX = flag('hex', 'bool', 'print byte strings as hex encoded strings');
export const REVISION = flag('rev', 'uint', 'Read the keys at this revision');

export const GET_FLAGS: readonly FlagRow[] = [
  flag('order', 'string', 'Order of results; ASCEND or DESCEND (ASCEND by default)'),
  flag('sort-by', 'string', 'Sort target; CREATE, KEY, MODIFY, VALUE, or VERSION'),
  flag('limit', 'int', 'Maximum number of results'),
  flag('prefix', 'bool', 'Get keys with matching prefix'),
  flag(
    'from-key',
    'bool',
    'Get keys that are greater than or equal to the given key using byte compare',
  ),
  flag('rev', 'int', 'Specify the kv revision'),
  flag('keys-only', 'bool', 'Get only the keys'),
  flag('count-only', 'bool', 'Get only the count'),
  flag('print-value-only', 'bool', 'Only write values when using the "simple" output format'),
  flag('min-create-rev', 'int', 'Minimum create revision'),
  flag('max-create-rev', 'int', 'Maximum create revision'),
  flag('min-mod-rev', 'int', 'Minimum modification revision'),
  flag('max-mod-rev', 'int', 'Maximum modification revision'),
];

export const LS_FLAGS: readonly FlagRow[] = [
  flag('recursive', 'bool', 'List all keys, including those in subdirectories', { short: 'r' }),
  REVISION,
];

export const DU_FLAGS: readonly FlagRow[] = [
  flag('depth', 'uint', 'Directory levels to show below the prefix', { standard: '1' }),
  flag('limit', 'uint', 'Number of directories to show', { standard: '100' }),
  flag('top', 'uint', 'Number of largest keys to show', { standard: '10' }),
];
