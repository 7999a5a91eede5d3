// A started member tells the cluster its name and client URLs, through raft, until that is applied.
// Only then are clients served: before it nobody could be told where this member is.
//
// A follower hands it to the leader, and a leader that steps down in that moment loses it. It does
// no harm twice, so the next leader is told again, and each after an election timeout (etcd waits
// 7 s, and the member with it). Source: etcd server/etcdserver/server.go (publishV3).

import { isEtcdError } from '../../base/errors.js';
import { PUBLISH_RETRY_MS } from '../../base/limits.js';
import type { Logger } from '../../base/log.js';
import { durationText } from '../../base/quantities.js';
import { hex, type MemberId } from '../../base/units.js';
import type { Clock, Timers } from '../../host/host.js';
import { encodeClusterMemberAttrSetRequest, newAttributes } from '../../wire/gen/membershippb.js';
import { RequestKind } from '../../wire/internal-raft-request.js';
import type { MemberOptions } from '../../config/member-options.js';
import type { Proposals } from '../requests/propose.js';
import type { State } from '../state/state.js';

export interface PublishPorts {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly log: Logger;
  readonly options: MemberOptions;
  readonly state: () => State;
  readonly proposals: Proposals;
  readonly lead: () => MemberId;
  readonly isStopped: () => boolean;
}

export class Publication {
  private readonly ports: PublishPorts;
  private readonly published: () => void;
  private attempts = 0;
  /** Who led when it was said last; 0n: nobody, so that it waits for the next one. */
  private heardBy: MemberId = 0n;
  private isOver = false;

  /** `published` runs once, when the cluster knows this member's name and client URLs. */
  constructor(ports: PublishPorts, published: () => void) {
    this.ports = ports;
    this.published = published;
  }

  /** The one that has heard it may have lost it. */
  onNewLeader(): void {
    if (this.heardBy !== 0n && this.heardBy !== this.ports.lead()) this.say();
  }

  say(): void {
    const { clock, timers, options, proposals, state, isStopped } = this.ports;
    if (this.isOver || isStopped()) return;
    this.heardBy = this.ports.lead();
    this.attempts += 1;
    const attempt = this.attempts;
    const { localId: memberId } = state().membership;
    const clientUrls = [...options.advertiseClientUrls];
    const memberAttributes = newAttributes({ name: options.name, clientUrls });
    const bytes = encodeClusterMemberAttrSetRequest({ memberId, memberAttributes });
    const deadlineUs = clock.monotonicUs() + options.electionTimeoutMs * 1000;
    const request = { kind: RequestKind.clusterMemberAttrSet, bytes, deadlineUs };
    proposals.submit(request, (outcome) => {
      if (!isEtcdError(outcome)) this.end();
      else if (attempt === this.attempts) timers.after(PUBLISH_RETRY_MS, () => this.say());
    });
  }

  private end(): void {
    if (this.isOver) return;
    this.isOver = true;
    const { log, options, state } = this.ports;
    const { localId, clusterId } = state().membership;
    log.info('published local member to cluster through raft', {
      'local-member-id': hex(localId),
      'local-member-attributes': `{Name:${options.name} ClientURLs:[${options.advertiseClientUrls.join(' ')}]}`,
      'cluster-id': hex(clusterId),
      'publish-timeout': durationText(options.electionTimeoutMs * 1000),
    });
    this.published();
  }
}
