// Asks the peer ports before a member begins a cluster, and applies second-cluster-rule.ts to the responses.
//
// A member announces its position before it asks, and acts only after a round in which no other one did.
// So of members that can reach each other, at most one acts. The one with the older data gives way.
// A refusal stores a verdict, because a supervisor's restart would succeed as soon as the other side is down.

import { fromUtf8 } from '../../base/bytes.js';
import { hex } from '../../base/units.js';
import type { MemberRecord } from '../../cluster/member-record.js';
import type { PeerAnswer, PeerQuestion } from '../../peer/ports.js';
import type { DataDirPaths } from '../../storage/datadir.js';
import { storeVerdict } from '../../storage/verdict-file.js';
import { type Asking, askMember, type Question } from '../consensus/ask-member.js';
import { askReport, clusterOf, LOADING, type PeerReport } from '../origin/peer-report.js';
import type { BootstrapPorts } from './join.js';
import { secondClusterText } from './second-cluster-messages.js';
import {
  type Claim,
  compareDataPositions,
  decideBeside,
  listedUrlsOf,
  type Outcome,
  type Responder,
  type Rival,
} from './second-cluster-rule.js';
import {
  encodeAnnouncement,
  parseAnnouncement,
  type StartAnnouncement,
} from './start-announcement.js';

/** Enough for the others to replace this member as their leader. */
const ELECTIONS_AWAITED = 3;
/** The only linearizable read on the peer port of Go etcd. */
const LINEARIZABLE_PATH = '/downgrade/enabled';
const RETRY_MS = 100;

type Peer = Pick<MemberRecord, 'id' | 'peerUrls'>;

/** Calls `done` once, later: without an outcome if there is no other cluster. */
export function searchQuorum(
  ports: BootstrapPorts & { readonly paths: DataDirPaths },
  own: Claim,
  others: readonly Peer[],
  done: (outcome?: Outcome, refusal?: string) => void,
): Question {
  const { host, member, paths } = ports;
  const { position } = own;
  const { clusterId } = position;
  // Only a forced member keeps its cluster ID. For the others, any cluster counts.
  const isForced = own.kind === 'forced';
  const scope = isForced ? clusterId : '0';
  const announcement = encodeAnnouncement({ ...position, scope, id: own.id });
  const isCopy = isForced && own.isMoved;
  const isRelated = (report: PeerReport): boolean =>
    !isForced ||
    [hex(report.clusterId), report.source?.clusterId].includes(clusterId) ||
    (report.predecessorIds ?? []).includes(hex(own.id));
  const startUs = host.clock.monotonicUs();
  const elections = (): number =>
    (host.clock.monotonicUs() - startUs) / 1000 / member.electionTimeoutMs;
  let questions: Question[] = [];
  let first = { position, id: Number(own.id), url: '' };
  let quorum: PeerReport | undefined;
  const cancel = (): void => {
    for (const question of questions) question.cancel();
  };
  const compete = (peer: Peer, rival: StartAnnouncement): void => {
    // Both sides must agree, and every release compares the IDs as doubles.
    const id = Number(rival.id);
    if ((compareDataPositions(rival, first.position) || first.id - id) > 0)
      first = { position: rival, id, url: peer.peerUrls.join() };
  };
  const act = (rival: Rival, responder?: Responder): void => {
    const outcome = decideBeside(own, rival, responder);
    const text = secondClusterText(own, rival, outcome);
    const kind = isForced ? 'unsafe' : 'restored';
    if (outcome === 'copy' || outcome === 'member') done(outcome);
    else if (listedUrlsOf(own, rival)) done(outcome, text);
    else done(outcome, storeVerdict(host.disk, paths, text, kind).message);
  };
  const beside = (report: PeerReport): Question => {
    const urls = listedUrlsOf(own, report) ?? own.urls;
    return findResponder(ports, urls, report.clusterId, (responder) => act(report, responder));
  };

  const round = (): void => {
    let open = others.length;
    let isSettled = true;
    const onResponse = (peer: Peer, response: PeerReport | string | undefined): void => {
      if (typeof response === 'string') {
        const rival = parseAnnouncement(response);
        const competes = !isCopy && response !== announcement && rival?.scope === scope;
        if (competes) compete(peer, rival);
        if (competes || response === LOADING || elections() < ELECTIONS_AWAITED) isSettled = false;
      } else if (response && isRelated(response)) quorum = response;
      // Without a standing a quorum proves little, so the other members may still respond.
      if (--open > 0 && quorum?.standing === undefined) return;
      cancel();
      if (quorum !== undefined) questions = [beside(quorum)];
      else if (first.url !== '') act(first);
      // Members that start together take a moment to open their ports.
      else if (isSettled && elections() >= 1) done();
      else questions = [host.timers.after(RETRY_MS, round)];
    };
    questions = others.map((peer) =>
      askQuorum(ports, peer.peerUrls, [], (response) => onResponse(peer, response)),
    );
  };
  ports.announce?.(announcement, true);
  questions = [host.timers.after(0, others.length > 0 ? round : done)];
  return { cancel };
}

/** `done` receives the report of a member that has a quorum, or the 503 of one that is starting. */
export function askQuorum(
  ports: BootstrapPorts,
  urls: readonly string[],
  headers: PeerQuestion['headers'],
  done: (response: PeerReport | string | undefined) => void,
): Question {
  let pending = askMember(
    askingOf(ports),
    { urls, path: LINEARIZABLE_PATH, headers },
    (response) => ([200, 503].includes(response.status) ? response : undefined),
    (response) => {
      if (response?.status === 200) pending = askReport(askingOf(ports), urls, done);
      else done(response && fromUtf8(response.body));
    },
  );
  return { cancel: () => pending.cancel() };
}

/** Flags cannot show a copy if they have a wildcard address or a name. */
export function findResponder(
  ports: BootstrapPorts,
  urls: readonly string[],
  clusterId: bigint,
  done: (responder: Responder) => void,
): Question {
  const text = `the member is starting (${ports.host.random.u32()})\n`;
  ports.announce?.(text, true);
  const parse = (response: PeerAnswer): Responder => {
    if (fromUtf8(response.body) === text) return 'self';
    return clusterOf(response)?.clusterId === clusterId ? 'original' : undefined;
  };
  return askMember(askingOf(ports), { urls, path: '/members' }, parse, done);
}

function askingOf(ports: BootstrapPorts): Asking {
  return { ...ports, timeoutMs: ELECTIONS_AWAITED * ports.member.electionTimeoutMs };
}
