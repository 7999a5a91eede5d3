// Mutants of fast failover: each drops one condition for repeating a proposal or applying ahead.

import type { Bug } from './bug.js';

const PROPOSE = 'src/server/requests/propose.ts';
const TWICE = /^request .* is in the log at \d+ and \d+/;

export const FAILOVER_BUGS: readonly Bug[] = [
  {
    name: 'failover: a proposal is not bound to its term',
    mistake: 'a former leader is assumed to drop what it receives',
    simulation: 'cluster unrest',
    edits: [{ file: 'src/raft/follower.ts', find: 'forwarded.term = core.term;', replace: ';' }],
    says: TWICE,
  },
  {
    name: 'failover: a proposal is repeated after a snapshot',
    mistake: 'a member is assumed to see every entry',
    simulation: 'cluster unrest',
    edits: [
      { file: PROPOSE, find: 'if (waiter.term > 0) waiter.entry = undefined;', replace: ';' },
    ],
    says: TWICE,
  },
  {
    name: 'failover: a proposal of the new term is repeated',
    mistake: 'whatever waits when a term opens is taken for lost',
    simulation: 'cluster',
    edits: [{ file: PROPOSE, find: 'waiter.term < term', replace: 'waiter.term <= term' }],
    says: TWICE,
  },
  {
    name: 'failover: a received database commits ahead of the WAL',
    mistake: 'the commit barrier is set only at boot',
    simulation: 'cluster',
    edits: [
      {
        file: 'src/server/server.ts',
        find: '    this.adopt(state);',
        replace: '',
      },
    ],
    says: /^rule 3/,
  },
  {
    name: 'failover: a response confirms later read rounds',
    mistake: 'overlapping rounds are taken for retries of one',
    simulation: 'cluster unrest',
    edits: [
      { file: 'src/server/requests/read.ts', find: 'splice(0, at + 1)', replace: 'splice(0)' },
    ],
    says: /^an answer is older/,
  },
];
