// What clients ask of the cluster as a whole: proposals and linearizable reads, with their names
// and how long they take.

import type { EtcdError } from '../../base/errors.js';
import type { Logger } from '../../base/log.js';
import type { Index, MemberId, Term } from '../../base/units.js';
import type { Host } from '../../host/host.js';
import { runningClock } from '../../host/running-clock.js';
import type { Raft } from '../../raft/raft.js';
import { type MemberOptions, requestTimeoutMs } from '../../config/member-options.js';
import type { FailoverActions } from '../metrics/failover-actions.js';
import type { MemberMetrics } from '../metrics/metrics.js';
import { Proposals } from './propose.js';
import { LinearizableReads } from './read.js';
import type { Allowance } from './write-admission.js';
import { RequestIds } from '../state/request-ids.js';
import { RequestTimes } from '../metrics/request-times.js';

export interface RequestsPorts {
  readonly host: Host;
  readonly log: Logger;
  readonly options: MemberOptions;
  readonly metrics: MemberMetrics;
  readonly localId: MemberId;
  readonly actions: FailoverActions;
  readonly term: () => Term;
  readonly propose: Raft['proposeBatch'];
  readonly readIndex: (context: Uint8Array) => void;
  readonly admitRound: (reads: number) => boolean;
  readonly committedIndex: () => Index;
  readonly takesProposals: () => boolean;
  readonly timeoutError: (sinceUs: number) => EtcdError;
  readonly appliedIndex: () => Index;
  readonly walBacklogBytes: () => number;
  readonly allowance: () => Allowance | undefined;
  readonly scheduleTurn: () => void;
}

export class Requests {
  readonly ids: RequestIds;
  readonly times: RequestTimes;
  readonly proposals: Proposals;
  readonly reads: LinearizableReads;

  constructor(ports: RequestsPorts) {
    const { host, log, options, appliedIndex, scheduleTurn } = ports;
    const metrics = ports.metrics.server;
    const slowMs = options.warningApplyMs;
    // Wall time makes ids of different runs differ; see request-ids.ts.
    const ids = new RequestIds(ports.localId, host.clock.wallUs() / 1000);
    const times = new RequestTimes({ host, log, metrics, slowMs });
    const nowUs = (): number => times.nowUs();
    const running = runningClock(host);
    const timeoutMs = requestTimeoutMs(options);
    this.ids = ids;
    this.times = times;
    this.proposals = new Proposals({
      ...{ ids, nowUs, running, timeoutMs, scheduleTurn },
      requestBytesMax: options.requestBytesMax,
      revokesFirst: options.featureGates.PriorityRequest,
      takesProposals: ports.takesProposals,
      propose: ports.propose,
      repetition: options.fastFailover ? { term: ports.term, actions: ports.actions } : undefined,
      timeoutError: ports.timeoutError,
      applyBacklog: () => ports.committedIndex() - appliedIndex(),
      walBacklogBytes: ports.walBacklogBytes,
      allowance: ports.allowance,
      requestsBytesMax: options.heldRequestsBytes,
      timers: host.timers,
      ended: (kind, isAnswered, sinceUs) => {
        if (!isAnswered) metrics.proposalsFailed.value += 1;
        times.ended(kind, isAnswered, sinceUs);
      },
    });
    this.reads = new LinearizableReads({
      ...{ log, nowUs, running, timeoutMs, metrics, appliedIndex, scheduleTurn },
      timers: host.timers,
      nextContext: () => ids.whole(ids.next()),
      readIndex: ports.readIndex,
      admitRound: ports.admitRound,
    });
  }

  /** What came in this turn goes to raft. */
  flush(): void {
    this.proposals.flush();
    this.reads.flush();
  }

  /** The first entry of a leader is applied: what the one before has taken may be lost. */
  onTermOpened(term: Term): void {
    this.proposals.onTermOpened(term);
    this.reads.onTermOpened();
  }

  expire(nowUs: number): void {
    this.proposals.expire(nowUs);
    this.reads.expire(nowUs);
  }

  stop(): void {
    this.proposals.stop();
    this.reads.stop();
  }
}
