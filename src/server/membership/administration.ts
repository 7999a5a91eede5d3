// What is asked of a running cluster by those who look after it: other members, another leader,
// another version. One door, so that the server carries none of it.

import type { Logger } from '../../base/log.js';
import type { Index, MemberId } from '../../base/units.js';
import type { Membership } from '../../cluster/membership.js';
import type { Host } from '../../host/host.js';
import type { AskPeer, PeerTransport } from '../../peer/ports.js';
import type { Answer, Outcome } from '../state/applied.js';
import type { AskLeader } from '../consensus/ask-leader.js';
import { Downgrades } from './downgrades.js';
import { Implementations } from './implementations.js';
import { JoinCompletion } from './join-completion.js';
import { Leadership, type LeadershipPorts } from '../consensus/leadership.js';
import type { SuccessorTraits } from '../consensus/successor.js';
import { type MemberOptions, requestTimeoutMs } from '../../config/member-options.js';
import type { ServerMetrics } from '../metrics/metrics.js';
import { PeerUrlCheck } from './peer-url-check.js';
import { Promotion, type PromotionPorts } from './promotion.js';
import type { Proposals } from '../requests/propose.js';
import type { ReadAnswer } from '../requests/read.js';
import { Reconfiguration, type ReconfigurationPorts } from './reconfigure.js';
import type { RequestIds } from '../state/request-ids.js';

/** The part of Raft that membership changes and leadership transfers use. */
export type RaftControl = LeadershipPorts['raft'] &
  PromotionPorts['raft'] &
  ReconfigurationPorts['raft'];

export interface AdministrationPorts extends SuccessorTraits {
  readonly host: Host;
  readonly log: Logger;
  readonly options: MemberOptions;
  readonly metrics: ServerMetrics;
  readonly ids: RequestIds;
  readonly raft: RaftControl;
  readonly onChosen: LeadershipPorts['onChosen'];
  readonly membership: () => Membership;
  readonly proposals: Proposals;
  readonly read: (answer: ReadAnswer) => void;
  readonly lead: () => MemberId;
  readonly appliedIndex: () => Index;
  readonly transport: () => PeerTransport;
  readonly isStalled: (id: MemberId) => boolean;
  readonly askLeader: AskLeader;
  readonly askPeer: AskPeer;
  readonly isAuthEnabled: () => boolean;
  readonly scheduleTurn: () => void;
}

export class Administration {
  readonly members: Reconfiguration;
  readonly leadership: Leadership;
  readonly downgrades: Downgrades;
  readonly implementations: Implementations;
  readonly peerUrls: PeerUrlCheck;
  private readonly ports: AdministrationPorts;
  private readonly timeoutMs: number;
  private join: JoinCompletion | undefined;

  constructor(ports: AdministrationPorts) {
    const { host, options } = ports;
    this.ports = ports;
    this.timeoutMs = requestTimeoutMs(options);
    const shared = {
      ...ports,
      timeoutMs: this.timeoutMs,
      activeSinceUs: (id: MemberId) => ports.transport().activeSinceUs(id),
    };
    this.peerUrls = new PeerUrlCheck(ports);
    this.members = new Reconfiguration({
      ...shared,
      activeSinceUs: (id) => (ports.isStalled(id) ? undefined : shared.activeSinceUs(id)),
      peerUrlProblem: () => this.peerUrls.problem,
      nowUs: () => host.clock.monotonicUs(),
      wallUs: () => host.clock.wallUs(),
      sha1: (bytes) => host.crypto.sha1(bytes),
      isStrict: options.strictReconfigCheck,
    });
    const { clock, timers } = host;
    const { heartbeatIntervalMs: heartbeatMs } = options;
    this.leadership = new Leadership({ ...shared, clock, timers, heartbeatMs });
    this.downgrades = new Downgrades(ports);
    this.implementations = new Implementations(shared);
  }

  /** Makes a learner a voter, here or by way of the leader, who looks at the `token` itself. */
  promote(id: MemberId, answer: Answer, token?: string): { cancel(): void } {
    const ports = {
      ...this.ports,
      timeoutMs: this.timeoutMs,
      reconfiguration: this.members,
      activeSinceUs: (peer: MemberId) => this.ports.transport().activeSinceUs(peer),
    };
    const promotion = new Promotion(ports, { id, token }, answer);
    promotion.start();
    return promotion;
  }

  /** Calls `done` when a member with --join has its final role, and at once for other members. */
  completeJoin(done: () => void): void {
    if (this.ports.options.join === undefined) done();
    else {
      this.join = new JoinCompletion({ ...this.ports, reconfiguration: this.members }, done);
      this.join.step();
    }
  }

  cancelJoin(): void {
    this.join?.stop();
  }

  /** End of turn. */
  flush(): void {
    this.members.flush();
  }

  /** A change of the membership is applied. */
  onReconfigured(counter: number, outcome: Outcome): void {
    this.members.resolve(counter, outcome);
  }

  stop(): void {
    this.members.stop();
    this.peerUrls.stop();
    this.leadership.stop();
  }
}
