// Mutants that lose sessions, or break locks and watches, when a member is half alive.

import type { Bug } from './bug.js';

export const SESSION_BUGS: readonly Bug[] = [
  {
    name: 'sessions: a renewal takes its own cancellation for a refusal',
    mistake: 'the stream is canceled while its events still count',
    simulation: 'sessions',
    edits: [
      {
        file: 'src/client/streams/renewal.ts',
        find: 'const [first, second] = this.attempts;',
        replace:
          'const [first, second] = this.attempts;\n' +
          'if (first?.sentUs !== undefined) first.stream.cancel();',
      },
      {
        file: 'src/client/streams/renewal.ts',
        find: 'Math.min(this.ttlUs / 10, longestUs)',
        replace: 'this.ttlUs / 3',
      },
    ],
    says: /^session lost: .*context canceled/,
  },
  {
    name: 'sessions: a leader with a hung disk stays leader',
    mistake: 'heartbeats are taken as proof of health, although storage writes are asynchronous',
    simulation: 'sessions',
    edits: [
      {
        file: 'src/server/replication/replicated-log.ts',
        find: 'this.storageStall.tick();',
        replace: '',
      },
      {
        file: 'src/server/replication/replicated-log.ts',
        find: 'isEnabled: ports.options.fastFailover,',
        replace: 'isEnabled: false,',
      },
    ],
    says: /^session (lost|not opened)/,
  },
  {
    name: 'sessions: contenders of one session share the lock',
    mistake: 'the cluster is trusted to order contenders that have the same key',
    simulation: 'sessions',
    edits: [
      {
        file: 'src/client/recipes/key-queue.ts',
        find: 'if (all.size === 1) start();',
        replace: 'start();',
      },
    ],
    says: /^two holders/,
  },
  {
    name: 'sessions: a watch stays on a member that is cut off',
    mistake: 'an open connection is taken as proof of health',
    simulation: 'sessions',
    edits: [
      {
        file: 'src/client/streams/watcher.ts',
        find: 'failsFast: true',
        replace: 'failsFast: false',
      },
    ],
    says: /^(watch|lock) stuck/,
  },
  {
    name: 'sessions: a leader starts while its deposed predecessor still works',
    mistake: 'the election is trusted to order the runs of one process',
    simulation: 'sessions',
    edits: [
      {
        file: 'src/client/recipes/leader-loop.ts',
        find: 'runs.add(own)',
        replace: 'runs.has(own)',
      },
    ],
    says: /^two runs/,
  },
];
