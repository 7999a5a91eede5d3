// Mutants in which `migrate` destroys the last copy of data, or stops without need.

import type { Bug } from './bug.js';

export const MIGRATION_BUGS: readonly Bug[] = [
  {
    name: 'migration: a restore with --bump-revision passes for a compaction',
    mistake: 'the same cluster ID and a higher revision are taken as proof of the same history',
    simulation: 'migration',
    edits: [
      {
        file: 'src/transfer/continuity.ts',
        find: 'const broken = raft && sample && discontinuityOf(raft, sample);',
        replace: 'const broken = undefined;',
      },
    ],
    says: /^migrate destroyed/,
  },
  {
    name: 'migration: the Raft relations alone prove continuity',
    mistake: 'a restored cluster is assumed never to catch up with the old term and index',
    simulation: 'migration',
    edits: [
      {
        file: 'src/transfer/continuity.ts',
        find: 'return broken ?? this.difference ?? (isExplained ? undefined : this.missingText());',
        replace: 'return broken;',
      },
    ],
    says: /^migrate (destroyed|neither)/,
  },
  {
    name: 'migration: a stored position vouches for the copy',
    mistake: 'no other client is assumed to change the destination',
    simulation: 'migration',
    edits: [
      {
        file: 'src/transfer/migration.ts',
        find: 'if (inspection.plan.isEmpty) {',
        replace: 'if (true) {',
      },
    ],
    says: /^migrate reports lag 0/,
  },
  {
    name: "migration: only the destination's watch protects another client's write",
    mistake: 'the watch is assumed to report a write before migrate sends its next transaction',
    simulation: 'migration',
    edits: [
      {
        file: 'src/transfer/checkpoint.ts',
        find: 'modRevision }), ...compare],',
        replace: 'modRevision })],',
      },
    ],
    says: /^migrate (reverted|has not stopped)/,
  },
  {
    name: 'migration: a watch event is copied without its lease',
    mistake: "the source's deletion is assumed to arrive for every key that expires",
    simulation: 'migration',
    edits: [
      {
        file: 'src/transfer/mirror.ts',
        find: 'sourceLease: kv.lease,\n        origin',
        replace: 'origin',
      },
    ],
    says: /^migrate reports lag 0/,
  },
];
