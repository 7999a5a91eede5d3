// Why --auto-reclaim cannot free enough space, for the member's log and for doctor.

/** The next step in every message about a full volume. */
export const FREE_DISK_SPACE =
  'enlarge the volume or move unused files off it (in the data directory, only member/replaced-* from a recovery or a join)';

export const RECLAIM_OBSTACLES = {
  'live-data': {
    cause: 'the pages of the current keys take over 80% of the quota',
    remedy:
      'Find large prefixes with etcdctl du and delete unneeded keys, or raise --quota-backend-bytes.',
  },
  pinned: {
    cause: 'a snapshot, a backup upload or a long read keeps old revisions',
    remedy: 'Look for a stalled etcdctl snapshot save, backup target or joining member.',
  },
  'disk-full': {
    cause: 'the disk has no space for a defragmentation',
    remedy: `It needs 1.2 times the data plus 128 MB, so ${FREE_DISK_SPACE}.`,
  },
  'write-rate': {
    cause: 'writes arrive faster than history can be discarded, and are delayed',
    remedy: 'Find the client with etcdctl top, or raise --quota-backend-bytes.',
  },
  leader: {
    cause: 'the leader keeps more history than fits the quota of this member',
    remedy: 'Give every member --auto-reclaim and the same --quota-backend-bytes.',
  },
} as const;

export type ReclaimObstacle = keyof typeof RECLAIM_OBSTACLES;
