// The parts of advice to operators that the server, `doctor`, the programs and the console share.

import { RESTORE_STEP } from './limits.js';

export const RECOVERY_PAGE = 'docs/operating/DISASTER_RECOVERY.md';

export const QUORUM_LOSS_SECTION = `see "Recover from quorum loss" in ${RECOVERY_PAGE}`;
export const HISTORIES_SECTION = `see "Members have different histories" in ${RECOVERY_PAGE}`;
export const SECOND_CLUSTER_SECTION = `For other cases, see "The old members are back" in ${RECOVERY_PAGE}`;
export const KEEP_MEMBER_SECTION = `For other cases, such as keeping this member's data, see "The old members are back" in ${RECOVERY_PAGE}`;

/** How a member gives up its data and joins under a new ID. */
export const JOIN_ADVICE = 'run "etcdctl member join" on this data directory';

export const RAISED_REVISION_NOTE =
  'a restore has raised one of the revisions, so they do not show which data is newer';

/** No writes, but only a restore or a recovery, can have put two revisions this far apart. */
export function isRaisedApart(one: number, other: number): boolean {
  return Math.abs(one - other) >= RESTORE_STEP / 2;
}

/** Members choose their own URLs, so a command must not paste one unquoted. */
export function shellWord(text: string): string {
  return /^[\w@%+=:,./-]+$/.test(text) ? text : `'${text.replaceAll("'", `'\\''`)}'`;
}
