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

const CORRECT_URL = 'first correct its peer URL as "etcdctl doctor" advises';
const CONTINUE =
  "To continue with the recovered data, stop that cluster's members, and keep them stopped until you have joined them to this one";

/** Before the first start. */
export function refusalText(found: NonNullable<SearchResult>, data: RecoveredData): string {
  const text =
    'rival' in found
      ? `the member at ${found.rival.name} was recovered too. ${choiceText(data)}`
      : `${clusterText(found)} has a quorum at an old member's address. ${quorumAdvice(found, data)}`;
  return `this recovered member would start a second cluster: ${text}. If that cluster is unrelated or this member is a clone, do neither, and pass --restore-check=false once`;
}

/** After the member has served. */
export function splitText(report: PeerReport, data: RecoveredData): string {
  return `this restored member serves as a second cluster: ${clusterText(report)} has a quorum and lists its address. Each side may have writes that the other lacks. ${choiceText(data)}`;
}

/** The member continues to serve. */
export function emptyClusterText(report: PeerReport, { configuredUrls }: RecoveredData): string {
  const text = `${clusterText(report)} serves beside this restored member, and lacks its data, as after a start on empty directories. It may have writes of its own: copy those that you need. Stop its members, and join them to this one with "etcdctl member join"`;
  return configuredUrls === undefined
    ? text
    : `${text}. This member was restored with another address, so ${CORRECT_URL}`;
}

function quorumAdvice({ standing }: PeerReport, data: RecoveredData): string {
  if (standing === undefined || standing.revision >= data.keyRevision)
    return `First check its data: wiped members start an empty cluster with the same ID. ${choiceText(data)}`;
  const choice = `${CONTINUE}. To give up the recovered data, ${joinText(data)}${urlText(data)}`;
  return `Its revision ${standing.revision} is below ${data.keyRevision}, so it lacks recovered data and may have started empty. ${choice}`;
}

function clusterText({ clusterId, members }: PeerReport): string {
  const names = members.map(({ id, name }) => name || hex(id)).join(', ');
  return `cluster ${hex(clusterId)} (${names})`;
}

function choiceText(data: RecoveredData): string {
  return `To keep that cluster, ${joinText(data)}. ${CONTINUE}${urlText(data)}`;
}

function joinText({ configuredUrls: urls }: RecoveredData): string {
  return urls === undefined ? JOIN_ADVICE : `${JOIN_ADVICE} with --peer-urls ${urls.join()}`;
}

function urlText({ configuredUrls }: RecoveredData): string {
  if (configuredUrls === undefined) return '';
  return `. If the member that continues was restored like this one, ${CORRECT_URL}`;
}
