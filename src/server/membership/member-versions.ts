// What each member runs: asked on the peer port (GET /version), all at once, each at one URL after
// the other until one answers. Source: etcd server/etcdserver/cluster_util.go (getMembersVersions).

import { fromUtf8 } from '../../base/bytes.js';
import { hex } from '../../base/units.js';
import { parseVersion, SERVER_VERSION, type SemanticVersion } from '../../base/version.js';
import type { Membership } from '../../cluster/membership.js';
import type { PeerAnswer } from '../../peer/ports.js';
import { type Asking, askMember } from '../consensus/ask-member.js';

/** `done` once, with one version for each member; undefined for who does not answer. */
export function askVersions(
  asking: Asking,
  membership: Membership,
  done: (versions: readonly (SemanticVersion | undefined)[]) => void,
): void {
  const versions: (SemanticVersion | undefined)[] = [SERVER_VERSION];
  const others = membership.members().filter((member) => member.id !== membership.localId);
  if (others.length === 0) done(versions);
  for (const { id, peerUrls: urls } of others) {
    const parse = (answer: PeerAnswer) => versionIn(answer, 'etcdserver');
    askMember(asking, { urls, path: '/version' }, parse, (version, error) => {
      versions.push(version);
      if (version === undefined) {
        asking.log.warn('failed to get version', { 'remote-member-id': hex(id), error });
      }
      if (versions.length === others.length + 1) done(versions);
    });
  }
}

/**
 * Of `{"etcdserver":"3.7.3","etcdcluster":"3.7.0","storage":"3.7.0"}`; undefined also while the
 * cluster has not decided.
 */
export function versionIn(
  { body }: PeerAnswer,
  name: 'etcdserver' | 'etcdcluster',
): SemanticVersion | undefined {
  const text = new RegExp(`"${name}":\\s*"([^"]*)"`).exec(fromUtf8(body))?.[1];
  return text === undefined ? undefined : parseVersion(text);
}
