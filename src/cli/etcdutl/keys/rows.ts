// Rows of the commands that read keys from a snapshot or from a stopped member's data directory.

import type { CommandRow } from '../../command/command-row.js';
import { flag } from '../../command/flag-row.js';
import { DU_FLAGS, GET_FLAGS, HEX, LS_FLAGS } from '../../keys/key-flags.js';
import type { Call } from '../call.js';

const SOURCE = '<snapshot or data dir>';
const DATA_DIR = flag('data-dir', 'string', 'Data directory, in place of the first argument');

export const KEY_COMMANDS: readonly CommandRow<Call>[] = [
  {
    name: 'get',
    isExtension: true,
    operands: `${SOURCE} <key> [range_end]`,
    summary: 'Gets keys from a snapshot or a stopped member; -w yaml decodes Kubernetes objects',
    examples: '  etcdutl get backup.db /registry/deployments/shop/web -w yaml',
    flags: [...GET_FLAGS, HEX, DATA_DIR],
    isBulk: true,
    load: async () => (await import('./key-commands.js')).get,
  },
  {
    name: 'ls',
    isExtension: true,
    operands: `${SOURCE} [prefix]`,
    summary: 'Lists the keys and directories in a snapshot or a stopped member',
    examples: '  etcdutl ls backup.db /registry/deployments/ --recursive',
    flags: [...LS_FLAGS, HEX, DATA_DIR],
    load: async () => (await import('./key-commands.js')).ls,
  },
  {
    name: 'du',
    isExtension: true,
    operands: `${SOURCE} [prefix]`,
    summary: 'Shows the space that keys use in a snapshot or a stopped member, by directory',
    examples: '  etcdutl du /var/lib/etcd /registry/',
    flags: [...DU_FLAGS, HEX, DATA_DIR],
    load: async () => (await import('./key-commands.js')).du,
  },
];
