// What record-safeguards.ts and safeguards.test.ts must agree on.

import type { MemberOptions } from '../harness/member-process.js';

export const RETENTION_FLAG = '--auto-compaction-retention=1h';

/** The etcdutl arguments that restore one of `socketMembers`. */
export function restoreArgs(snapshot: string, member: Partial<MemberOptions>): string[] {
  return [
    ...['snapshot', 'restore', snapshot, `--name=${member.name}`, `--data-dir=${member.dataDir}`],
    // The records compare members that different releases have restored.
    '--bump-revision=0',
    `--initial-cluster=${member.initialCluster}`,
    `--initial-advertise-peer-urls=unix://127.0.0.1:${member.peerPort}`,
  ];
}
