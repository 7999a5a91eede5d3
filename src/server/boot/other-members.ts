// What a member that starts asks the others, over the plain HTTP of their peer ports: which version
// the cluster speaks.
//
// Whoever does not answer in time, or answers something else, has said nothing. The words of the
// log are etcd's. Source: etcd server/etcdserver/cluster_util.go.

import { fromUtf8 } from '../../base/bytes.js';
import type { Logger } from '../../base/log.js';
import { hex } from '../../base/units.js';
import {
  compareVersions,
  minorOnly,
  SERVER_VERSION,
  type SemanticVersion,
  versionText,
} from '../../base/version.js';
import type { MemberRecord } from '../../cluster/member-record.js';
import { isTooOld, UPGRADE_PATH } from '../../cluster/version-rules.js';
import type { PeerAnswer } from '../../peer/ports.js';
import { type Asking, askMember, type Question } from '../consensus/ask-member.js';
import { versionIn } from '../membership/member-versions.js';

/** Oldest version of a cluster that this one can join. */
const CLUSTER_VERSION_MIN: SemanticVersion = { major: 3, minor: 0, patch: 0 };

/**
 * Whether this version may join, as a learner or a voter: some other member knows the cluster's
 * version and it suits, and none knows one that does not. `done` once, later, with the complaint.
 */
export function askWhetherFit(
  asking: Asking,
  { others, isLearner }: { readonly others: readonly MemberRecord[]; readonly isLearner: boolean },
  done: (complaint: string | undefined) => void,
): Question {
  const found: { readonly member: MemberRecord; readonly version: SemanticVersion }[] = [];
  let isDowngrading = false;
  let hasResponse = false;
  const failures: string[] = [];
  let open = others.length + 1;
  const answered = (): void => {
    open -= 1;
    if (open > 0) return;
    // Without any response, nothing is known about versions.
    if (hasResponse || failures.length === 0)
      done(versionComplaint(asking.log, found, isDowngrading));
    else done(`cannot connect to the peer port of any member: ${failures.sort().join('; ')}`);
  };
  const parse = (answer: PeerAnswer): SemanticVersion | undefined => {
    hasResponse = true;
    return clusterVersion(answer);
  };
  const questions = others.map((member) =>
    askMember(asking, { urls: member.peerUrls, path: '/version' }, parse, (version, reason) => {
      if (version !== undefined) found.push({ member, version });
      else failures.push(`${member.peerUrls.at(-1)}: ${reason}`);
      answered();
    }),
  );
  // A cluster of one that gets its second voter has no quorum until that serves: it could not say.
  const canDecide = votersStarted(others) >= quorumOf(others, isLearner);
  const urls = canDecide ? others.flatMap((member) => member.peerUrls) : [];
  const downgrade = { urls, path: '/downgrade/enabled' };
  questions.push(
    askMember(asking, downgrade, flagOf, (isEnabled) => {
      isDowngrading = isEnabled === true;
      answered();
    }),
  );
  return {
    cancel: () => {
      for (const question of questions) question.cancel();
    },
  };
}

function votersStarted(others: readonly MemberRecord[]): number {
  return others.filter((member) => !member.isLearner && member.clientUrls.length > 0).length;
}

/** Of all voters, with the one that joins. */
function quorumOf(others: readonly MemberRecord[], isLearner: boolean): number {
  const voters = others.filter((member) => !member.isLearner).length + (isLearner ? 0 : 1);
  return Math.floor(voters / 2) + 1;
}

function versionComplaint(
  log: Logger,
  found: readonly { readonly member: MemberRecord; readonly version: SemanticVersion }[],
  isDowngrading: boolean,
): string | undefined {
  const ours = minorOnly(SERVER_VERSION);
  // A cluster on its way down takes in only those that it will fit.
  const most = isDowngrading ? { ...ours, minor: ours.minor + 1 } : ours;
  const least = isDowngrading ? most : CLUSTER_VERSION_MIN;
  const words = 'incompatible with current running cluster';
  for (const { member, version } of found) {
    const isLow = compareVersions(version, least) < 0;
    if (!isLow && compareVersions(version, most) <= 0) continue;
    log.warn(`cluster version of remote member is not compatible; too ${isLow ? 'low' : 'high'}`, {
      'remote-member-id': hex(member.id),
      'remote-member-cluster-version': versionText(version),
      [isLow ? 'minimum-cluster-version-supported' : 'maximum-cluster-version-supported']:
        versionText(isLow ? least : most),
    });
    return `${words}: its version is ${versionText(version)}`;
  }
  const old = found.find(({ version }) => isTooOld(version));
  if (old !== undefined)
    return `${words}: its version is ${versionText(old.version)}, and ${UPGRADE_PATH}`;
  return found.length > 0 ? undefined : `${words}: no other member reported a cluster version`;
}

/** An old member counts with its own version, because that of its cluster may be undecided. */
function clusterVersion(answer: PeerAnswer): SemanticVersion | undefined {
  const server = versionIn(answer, 'etcdserver');
  if (server !== undefined && isTooOld(server)) return server;
  return versionIn(answer, 'etcdcluster');
}

function flagOf(answer: PeerAnswer): boolean | undefined {
  const text = fromUtf8(answer.body).trim();
  return text === 'true' || text === 'false' ? text === 'true' : undefined;
}
