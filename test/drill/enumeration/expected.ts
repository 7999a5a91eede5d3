// The runs that violate a property where only a new guard could help, and Go etcd does no better.

import type { Kind } from './properties.js';

interface Expected {
  readonly runs: readonly string[];
  readonly kind: Kind;
  readonly reason: string;
}

const runs = (step: string, ...mistakes: string[]) => mistakes.map((one) => `${step} ${one}`);
const on = (hosts: string) => [...hosts].map((host) => `on ${host}`);
const ON_ALL = ['on all hosts at once', 'on all hosts, the stale one first'];

export const EXPECTED: readonly Expected[] = [
  {
    runs: [...runs('grow: step 2', ...on('abcx')), ...runs('clone: step 2', ...on('abcx'))],
    kind: "moved another member's data",
    reason:
      '--peer-urls names the new member, as it must for a cloned machine. The old data stays in replaced-TIME, and the start is refused with the way out.',
  },
  {
    runs: ['recover: step 2 on c', 'force: step 2 on c'],
    kind: 'older data continues',
    reason:
      'The newer members are stopped, so the stale one cannot reach their data. Their exit warns that they may have more.',
  },
  ...(['two clusters serve', 'watcher missed events'] as const).map((kind) => ({
    runs: runs('restore one member: step 2', ...on('bc')),
    kind,
    reason:
      'The next steps restart the restored member, which ends its search for the old quorum. Go etcd never searches.',
  })),
  {
    runs: runs('clone: step 2', ...ON_ALL),
    kind: 'not healthy',
    reason:
      'The operator has stopped each production member and joined it to the clone. Its data stays in replaced-TIME.',
  },
  {
    runs: runs('go back: step 2', 'left out', 'without recover', ...on('cdx'), ON_ALL[0]),
    kind: 'older data continues',
    reason:
      'No old member is recovered alone, so the recovered cluster continues. It has the latest writes, but not the 20.',
  },
  {
    runs: runs('go back: step 4', 'left out', 'without join', ...on('abdx'), ON_ALL[0]),
    kind: 'two clusters serve',
    reason:
      'The only member of the abandoned cluster boots before it has joined. It dials nobody, as a forced member of Go etcd.',
  },
  {
    runs: runs(
      'undo a delete: step 1',
      'left out',
      'without recover-snapshot',
      'without start',
      ...on('dx'),
    ),
    kind: 'older data continues',
    reason:
      'No production member serves the snapshot before the others start, so the delete stays.',
  },
  ...(['no single true step', 'not healthy'] as const).map((kind) => ({
    runs: [
      ...runs('restore after a recovery: step 1', ...on('dx')),
      ...runs('restore after a recovery: step 2', ...on('adx')),
      'restore after a recovery: step 3 on a',
    ],
    kind,
    reason:
      'A member was restored on the wrong machine. It passes for the host that still has the recovered data, so the restored members elect a leader instead of waiting for that host. That host stops them if it has not yet noticed the loss of its quorum.',
  })),
];
