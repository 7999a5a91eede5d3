// Reads the events that `undo` needs, from the cluster's history or from a backup.

import { hasReason } from '../../../../client/calls/etcd-error.js';
import type { Client } from '../../../../client/client.js';
import { FilterType } from '../../../../wire/gen/etcdserverpb.js';
import type { Event } from '../../../../wire/gen/mvccpb.js';
import { ExitCode, Failure } from '../../../command/failure.js';
import { prefixRange } from '../../../keys/key-range.js';
import type { Invocation } from '../../invocation.js';
import { clusterIdForBackup } from './from-backup.js';
import { RecentDeletes } from './recent-deletes.js';
import type { Revisions, UndoSelection } from './undo-selection.js';
import { replayWatch } from './watch-replay.js';

const ONLY_DELETES = [FilterType.noput];

interface Collector {
  add(event: Event): void;
}

export class UndoHistory {
  private readonly call: Invocation;
  private readonly client: Client;
  private readonly prefix: string;
  private readonly isFromBackup: boolean;

  constructor(call: Invocation, client: Client, prefix: string) {
    this.call = call;
    this.client = client;
    this.prefix = prefix;
    this.isFromBackup = call.flags.isGiven('from-backup');
  }

  /** `first` is the oldest revision whose deletes can be undone. */
  async recentDeletes(): Promise<{ deletes: RecentDeletes; first: number; last: number }> {
    if (this.isFromBackup) {
      const deletes = new RecentDeletes();
      return { deletes, ...(await this.replayBackup(undefined, deletes)) };
    }
    const end = await this.currentRevision();
    const request = { ...prefixRange(this.prefix), prevKv: true, filters: ONLY_DELETES };
    for (let first = 1; ; ) {
      const deletes = new RecentDeletes();
      const compacted = await this.replay({ ...request, startRevision: first }, end, deletes);
      if (compacted === 0) return { deletes, first, last: end };
      first = compacted + 1;
    }
  }

  /** Returns the last revision that it has added. */
  async addSelected(revisions: Revisions, selection: UndoSelection): Promise<number> {
    const { last } = this.isFromBackup
      ? await this.replayBackup(revisions, selection)
      : await this.replayCluster(revisions, selection);
    return last;
  }

  /** Adds the deletes from `first` to now. */
  async addLaterDeletes(first: number, selection: UndoSelection): Promise<void> {
    const range = selection.deletedRange();
    if (range === undefined) return;
    const end = await this.currentRevision();
    for (let startRevision = first; ; ) {
      const request = { ...range, startRevision, filters: ONLY_DELETES };
      startRevision = await this.replay(request, end, selection);
      if (startRevision === 0) return;
      this.call.warn(
        `Warning: some revisions before ${startRevision} cannot be read, so a key that was written and deleted again in them is restored too`,
      );
    }
  }

  private async replayCluster(revisions: Revisions, selection: Collector): Promise<Revisions> {
    const { first, last, isRange } = revisions;
    const current = await this.currentRevision();
    if (last > current) {
      throw new Failure(
        ExitCode.error,
        `revision ${last} does not exist; the cluster is at revision ${current}`,
      );
    }
    const range = prefixRange(this.prefix);
    const filters = isRange ? ONLY_DELETES : [];
    await this.replay({ ...range, startRevision: first, prevKv: true, filters }, last, selection);
    // This also detects a compaction that took only the previous values, which a watch does not report.
    const probe = { key: range.key, countOnly: true, revision: Math.max(1, first - 1) };
    await this.client.rpc.kv.range(probe, this.call.limit).catch((error: unknown) => {
      if (!hasReason(error, 'compacted')) throw error;
      throw new Failure(
        ExitCode.error,
        `the values that revision ${first} replaced have been compacted; use --from-backup URL`,
      );
    });
    return revisions;
  }

  /** Replays to the end of the archive, because the cluster may have compacted later deletes too. */
  private async replayBackup(
    revisions: Revisions | undefined,
    collector: Collector,
  ): Promise<{ readonly first: number; readonly last: number }> {
    const { call, client, prefix } = this;
    const clusterId = await clusterIdForBackup(call, client);
    const onEvents = (events: readonly Event[]): void => {
      for (const event of events) if (event.kv?.key.startsWith(prefix)) collector.add(event);
    };
    const { runBackupReplay } = await import('../../../etcdutl/snapshot-commands.js');
    const result = await runBackupReplay(call, { clusterId, revisions, onEvents });
    if ('exitCode' in result) throw new Failure(result.exitCode, result.message);
    return result;
  }

  /** Returns the compaction revision if the replay could not reach `end`, and otherwise 0. */
  private async replay(
    request: Parameters<typeof replayWatch>[1] & { readonly startRevision: number },
    end: number,
    collector: Collector,
  ): Promise<number> {
    if (request.startRevision > end) return 0;
    return replayWatch(this.client, request, end, (events) => {
      for (const event of events) collector.add(event);
    });
  }

  /** It also checks the user's permission, and fails within the command's timeout without a quorum. */
  private async currentRevision(): Promise<number> {
    const request = { ...prefixRange(this.prefix), countOnly: true };
    try {
      return (await this.client.rpc.kv.range(request, this.call.limit)).header?.revision ?? 0;
    } catch (error) {
      if (this.prefix !== '' || !hasReason(error, 'permissionDenied')) throw error;
      throw new Failure(
        ExitCode.error,
        'this user may not read all keys; name a prefix that it may read, as in "etcdctl undo REVISION PREFIX"',
      );
    }
  }
}
