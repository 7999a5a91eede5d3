// This member's side of every comparison with a peer. It only reads.

import type { MemberId } from '../../base/units.js';
import type { MemberRecord } from '../../cluster/member-record.js';
import type { Membership } from '../../cluster/membership.js';
import type { MemberOptions } from '../../config/member-options.js';
import type { PeerTransport } from '../../peer/ports.js';
import type { Raft } from '../../raft/raft.js';
import type { State } from '../state/state.js';
import { hasHadLeader, type Standing } from './comparison.js';

export interface LocalViewPorts {
  readonly options: MemberOptions;
  readonly raft: Raft;
  readonly state: () => State;
  readonly transport: () => Pick<PeerTransport, 'activeSinceUs' | 'heardUs'>;
}

export class LocalView {
  /** 0 unless this member's history begins with a restore, and with --restore-check=false. */
  readonly restoredRevision: number;
  private readonly ports: LocalViewPorts;

  constructor(ports: LocalViewPorts) {
    this.ports = ports;
    const { origin } = ports.state().backend.history();
    this.restoredRevision = ports.options.checksRestore ? (origin?.revision ?? 0) : 0;
  }

  get membership(): Membership {
    return this.ports.state().membership;
  }

  get others(): MemberRecord[] {
    const { membership } = this;
    return membership.members().filter(({ id }) => id !== membership.localId);
  }

  get lead(): MemberId {
    return this.ports.raft.lead;
  }

  get hasHadLeader(): boolean {
    return hasHadLeader(this.standing);
  }

  get standing(): Standing {
    const { raft, state } = this.ports;
    const { backend, store } = state();
    const history = backend.history();
    const { committedIndex: index, lead } = raft;
    // The WAL records a commit only with its next entries.
    const isAhead = history.last !== undefined && history.last.index >= index;
    const commit = isAhead ? history.last : { index, term: raft.termAt(index) ?? 0 };
    const role = lead === 0n ? 'leaderless' : lead === raft.id ? 'leader' : 'follower';
    return { history, commit, revision: store.currentRevision, role };
  }

  isVoter(id: MemberId): boolean {
    return this.ports.raft.isVoter(id);
  }

  /** In either direction. */
  isConnected(id: MemberId): boolean {
    return this.ports.transport().activeSinceUs(id) !== undefined;
  }

  /** Whether a stream that this member has dialed is open. */
  isDialed(id: MemberId): boolean {
    return this.ports.transport().heardUs?.(id) !== undefined;
  }
}
