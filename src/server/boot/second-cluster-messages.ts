// Why a recovered or restored member does not serve beside another cluster.

import { hex } from '../../base/units.js';
import { JOIN_ADVICE } from '../../client/admin/doctor/wording.js';
import type { PeerReport } from '../origin/peer-report.js';
import type { SearchResult } from './quorum-search.js';

/** This member's peer URLs, if its directory has others. */
type ConfiguredUrls = readonly string[] | undefined;

const CORRECT_URL =
  'If the member that continues was restored like this one, first correct its peer URL as "etcdctl doctor" advises';

/** Before the first start. */
export function refusalText(found: NonNullable<SearchResult>, configured: ConfiguredUrls): string {
  const cause =
    'rival' in found
      ? `the member at ${found.rival.name} was recovered too`
      : `${clusterText(found)} has a quorum at an old member's address`;
  return `this recovered member would start a second cluster: ${cause}. ${choiceText(configured)}. If that cluster is unrelated or this member is a clone, do neither, and pass --restore-check=false once`;
}

/** After the member has served. */
export function splitText(report: PeerReport, configured: ConfiguredUrls): string {
  return `this restored member serves as a second cluster: ${clusterText(report)} has a quorum and lists its address. Each side may have writes that the other lacks. ${choiceText(configured)}`;
}

function clusterText({ clusterId, members }: PeerReport): string {
  const names = members.map(({ id, name }) => name || hex(id)).join(', ');
  return `cluster ${hex(clusterId)} (${names})`;
}

function choiceText(configured: ConfiguredUrls): string {
  const flag = configured === undefined ? '' : ` with --peer-urls ${configured.join()}`;
  const choice = `To keep that cluster, ${JOIN_ADVICE}${flag}. To continue with the recovered data, stop its members first, and keep them stopped until you have joined them`;
  return configured === undefined ? choice : `${choice}. ${CORRECT_URL}`;
}
