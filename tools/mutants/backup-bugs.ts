// Mutants in which continuous backup trusts a clock, a timeline's number or its own uploads.

import type { Bug } from './bug.js';

export const BACKUP_BUGS: readonly Bug[] = [
  {
    name: 'backup: retention follows the wall clock',
    mistake: 'the time in the name of a base is taken for its age',
    simulation: 'disasters',
    edits: [
      {
        file: 'src/backup/expiry.ts',
        find: 'ages.get(base) === retentionMs && base.timeMs <= cutoffMs',
        replace: 'base.timeMs <= cutoffMs',
      },
      {
        file: 'src/backup/steady-clock.ts',
        find: 'Math.abs(offsetMs - this.offsetMs) >= JUMP_MS_MIN',
        replace: 'false',
      },
    ],
    says: /^retention removed a needed point/,
  },
  {
    name: 'backup: the timeline with the highest number is the current one',
    mistake: 'every new timeline is taken for the successor of all earlier ones',
    simulation: 'disasters',
    edits: [
      {
        file: 'src/restore/selection.ts',
        find: 'histories.length === 1 ? histories : new Lineage(histories).candidates()',
        replace: '[newest]',
      },
    ],
    says: /^(the restore of the latest state gave|a restore passed over)/,
  },
  {
    name: 'backup: a hole stays open',
    mistake: 'an upload that succeeded is taken for an object that can be read',
    simulation: 'disasters',
    edits: [
      {
        file: 'src/backup/base-schedule.ts',
        find: 'check.isDamaged && mayRepair',
        replace: 'false',
      },
    ],
    says: /^the latest state is lost/,
  },
  {
    name: 'backup: every base counts',
    mistake: 'a base that matches its checksum is taken for a sound database',
    simulation: 'disasters',
    edits: [
      {
        file: 'src/backup/base-audit.ts',
        find: ': this.record(subject, result, next)',
        replace: ": this.record(subject, { kind: 'verified' }, next)",
      },
    ],
    says: /^(retention removed a needed point|the restore of|the uploader does not report)/,
  },
  {
    name: 'backup: an index proves a continuation',
    mistake: 'a member that has passed the last index of its timeline is taken to have its entries',
    simulation: 'disasters',
    edits: [
      {
        file: 'src/backup/ancestry.ts',
        find: 'this.found.get(id) === textOf(tip)',
        replace: 'this.found.has(id)',
      },
    ],
    says: /^(retention of .* removed|the latest state is lost|a restore passed over|the members are wrong)/,
  },
];
