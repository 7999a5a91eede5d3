// Why a recovered or restored member does not serve beside another cluster.

import { hex, type Revision } from '../../base/units.js';
import { JOIN_ADVICE } from '../../client/admin/doctor/wording.js';
import type { PeerReport } from '../origin/peer-report.js';
import type { SearchResult } from './quorum-search.js';

export interface RecoveredData {
  /** This member's peer URLs, if its directory has others. */
  readonly configuredUrls: readonly string[] | undefined;
  /** Of the newest change of a key, so without a bump. The cluster of the source has reached it. */
  readonly keyRevision: Revision;
}

const CORRECT_URL =
  'If the member that continues was restored like this one, first correct its peer URL as "etcdctl doctor" advises';

/** Before the first start. */
export function refusalText(found: NonNullable<SearchResult>, data: RecoveredData): string {
  const cause =
    'rival' in found
      ? `the member at ${found.rival.name} was recovered too`
      : `${clusterText(found)} has a quorum at an old member's address${revisionText(found, data)}`;
  return `this recovered member would start a second cluster: ${cause}. ${choiceText(data)}. If that cluster is unrelated or this member is a clone, do neither, and pass --restore-check=false once`;
}

/** After the member has served. */
export function splitText(report: PeerReport, data: RecoveredData): string {
  return `this restored member serves as a second cluster: ${clusterText(report)} has a quorum and lists its address. Each side may have writes that the other lacks. ${choiceText(data)}`;
}

/** The member continues to serve. */
export function emptyClusterText(report: PeerReport): string {
  return `${clusterText(report)} serves beside this restored member, and lacks its data, as after a start on empty directories. Stop its members, and join them to this one with "etcdctl member join"`;
}

/** Wiped members bootstrap a cluster with the old ID and names. */
function revisionText({ standing }: PeerReport, { keyRevision }: RecoveredData): string {
  if (standing === undefined)
    return `. If its revision is below ${keyRevision}, it lacks recovered data and may have started empty`;
  if (standing.revision >= keyRevision) return '';
  return `. Its revision ${standing.revision} is below ${keyRevision}, so it lacks recovered data and may have started empty`;
}

function clusterText({ clusterId, members }: PeerReport): string {
  const names = members.map(({ id, name }) => name || hex(id)).join(', ');
  return `cluster ${hex(clusterId)} (${names})`;
}

function choiceText({ configuredUrls: configured }: RecoveredData): string {
  const flag = configured === undefined ? '' : ` with --peer-urls ${configured.join()}`;
  const choice = `To keep that cluster, ${JOIN_ADVICE}${flag}. To continue with the recovered data, stop its members first, and keep them stopped until you have joined them`;
  return configured === undefined ? choice : `${choice}. ${CORRECT_URL}`;
}
