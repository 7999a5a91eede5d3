// What a running member may do while its cluster still has the v2 store of etcd 3.5.

import { V2_COPIED_KEY } from '../../base/key-space.js';
import type { Logger } from '../../base/log.js';
import type { Membership } from '../../cluster/membership.js';
import { isAtLeast36 } from '../../cluster/version-rules.js';
import type { Clock } from '../../host/host.js';
import type { Entry } from '../../wire/gen/raftpb.js';
import { type CopyContext, checkV2Copy } from './v2-copy.js';
import type { V2Store } from './v2-store.js';

interface HandoverPorts {
  readonly clock: Clock;
  readonly log: Logger;
  readonly membership: Membership;
  readonly database: NonNullable<CopyContext['database']>;
  readonly member: CopyContext['member'];
}

/** A failed comparison is not repeated sooner, because it reads every v2 key. */
const RECHECK_US = 1_000_000;

export class V2Handover {
  private readonly ports: HandoverPorts;
  /** Undefined once the cluster version has reached 3.6. */
  private tracked: V2Store | undefined;
  private isUpgrading = false;
  private last: { inputs: string; atUs: number; problem: string | undefined } | undefined;

  constructor(ports: HandoverPorts, store: V2Store | undefined) {
    this.ports = ports;
    this.tracked = store;
  }

  /** Undefined unless members of etcd 3.5 may depend on it. */
  get store(): V2Store | undefined {
    return this.tracked?.isInUse ? this.tracked : undefined;
  }

  /** Takes every committed entry, after the database has applied it. */
  onApplied(entry: Entry): void {
    if (this.tracked === undefined) return;
    if (isAtLeast36(this.ports.membership.clusterVersion())) this.tracked = undefined;
    else this.tracked.apply(entry, this.ports.database.backend);
  }

  /** Call it right before proposing a cluster version that drops the v2 store. Returns a refusal. */
  beginUpgrade(): string | undefined {
    const problem = this.checkCopy();
    this.isUpgrading = problem === undefined;
    return problem;
  }

  private checkCopy(): string | undefined {
    const { store, ports } = this;
    return store && checkV2Copy(store, { ...ports, nowMs: ports.clock.wallUs() / 1000 });
  }

  /** Why the v2 API must fail a request. Anyone can read the text, so it names no key. */
  checkRequest({ isRead }: { readonly isRead: boolean }): string | undefined {
    const { store } = this;
    if (store === undefined) return undefined;
    if (this.cachedProblem(store) !== undefined)
      return 'the v2 keys or the v2 authentication of etcd 3.5 have no current copy; see `etcdctl copy-v2` and the log of this member';
    // A write makes the copy differ, so it must follow the new version in the log, or it would block it.
    if (isRead || (this.isUpgrading && this.ports.membership.members().length === 1))
      return undefined;
    return 'etcd 3.5 members have separate v2 keys, so v2 writes and watches fail until the last one is replaced';
  }

  private cachedProblem(store: V2Store): string | undefined {
    const { clock, database, log } = this.ports;
    const { index, backend } = database;
    const marker = index.find(V2_COPIED_KEY);
    const copiedAt = marker !== 0 && index.get(marker, Number.MAX_SAFE_INTEGER) && index.foundMain;
    const inputs = [store.tree.index, copiedAt, backend.get('auth', 'authEnabled')].join();
    const last = this.last;
    if (last?.problem === undefined) {
      if (last?.inputs === inputs) return undefined;
    } else if (clock.monotonicUs() - last.atUs < RECHECK_US) return last.problem;
    const problem = this.checkCopy();
    if (problem !== undefined && problem !== last?.problem)
      log.warn('not serving the v2 API', { reason: problem });
    this.last = { inputs, atUs: clock.monotonicUs(), problem };
    return problem;
  }
}
