// Mutants of damage detection and repair.

import type { Bug } from './bug.js';

export const DAMAGE_BUGS: readonly Bug[] = [
  {
    name: 'damage: pages are not verified',
    mistake: 'a well-formed page is assumed to be intact',
    simulation: 'damage',
    edits: [
      {
        file: 'src/storage/bolt/page-checksums.ts',
        find: 'return this.sums[page] === pageChecksum(view, at, this.pageSizeBytes, page);',
        replace: 'return true;',
      },
      {
        file: 'src/storage/bolt/xxh32.ts',
        find: 'if (sums[first + done] !== groupSums[i]) return first + done;',
        replace: 'continue;',
      },
    ],
    says: /different data|a read|revision|watcher/,
  },
];
