// Checks both clusters while a migration follows the source's watch, and ends that phase if either
// may have changed in a way that the watch does not show. One instance serves one pass.

import { Superseded } from './checkpoint.js';
import type { DestinationWatch } from './destination-watch.js';
import type { MigrationContext } from './inspector.js';
import { continuesMark, type RaftMark, sampleRaft } from './raft-mark.js';

/** How long a lag measurement waits for the source watch's progress response. */
const PROGRESS_WAIT_MS = 100;
const CHECK_WAIT_MS = 3000;

export class Supervisor {
  private readonly context: MigrationContext;
  private readonly watch: DestinationWatch;
  private mark: RaftMark | undefined;
  private hasEnded = false;
  private checking: Promise<boolean> | undefined;
  private renewing: Promise<void> | undefined;

  constructor(context: MigrationContext, watch: DestinationWatch, mark: RaftMark | undefined) {
    this.context = context;
    this.watch = watch;
    this.mark = mark;
  }

  /** Whether both clusters pass their checks. Also renews the evidence in the position. */
  check(): Promise<boolean> {
    this.checking ??= this.checkBoth().finally(() => {
      this.checking = undefined;
    });
    return this.checking;
  }

  /** In source revisions. Zero requires that both clusters pass their checks; undefined is unknown. */
  async lag(): Promise<number | undefined> {
    const { mirror, source } = this.context;
    const { revision } = await mirror.sourceHead();
    mirror.requestProgress();
    await source.sleep(PROGRESS_WAIT_MS);
    if (this.hasEnded) return undefined;
    if (revision > mirror.revision) return revision - mirror.revision;
    // A check that is already in flight may have read the destination before this call.
    const check = this.checking?.then(() => this.check()) ?? this.check();
    return (await Promise.race([check, source.sleep(CHECK_WAIT_MS)])) ? 0 : undefined;
  }

  /** Resolves when this instance no longer writes. */
  async end(): Promise<void> {
    this.hasEnded = true;
    await this.renewing;
  }

  private async checkBoth(): Promise<boolean> {
    const results = await Promise.all([this.checkSource(), this.checkDestination()]);
    if (this.hasEnded) return false;
    this.renewing = this.renewAnchor();
    await this.renewing;
    return results.every(Boolean) && !this.hasEnded;
  }

  private renewAnchor(): Promise<void> {
    const { anchors, store } = this.context;
    const { anchor: stored, revision } = store.position;
    return anchors.renew({
      stored,
      revision,
      isSameSource: () => this.checkSource(),
      readSaved: () => store.reloadAnchor(),
      save: async (anchor) => {
        // An anchor that a suspect source lacks is evidence for the next pass.
        if (anchor === stored || (anchor === undefined && this.hasEnded)) return;
        store.amend({ anchor });
        await store.save();
      },
    });
  }

  private async checkSource(): Promise<boolean> {
    const { source, prefix, mirror, store } = this.context;
    const { mark } = this;
    const followed = mirror.revision;
    const sample = await sampleRaft(source, prefix);
    const { revision } = sample?.mark ?? (await mirror.sourceHead());
    if (revision < followed || !continuesMark(mark, sample)) this.interrupt();
    if (this.hasEnded) return false;
    this.mark = sample?.mark;
    if (sample !== undefined) store.amend({ raft: sample.mark });
    return true;
  }

  private async checkDestination(): Promise<boolean> {
    const result = await this.watch.check().catch((error: unknown) => {
      if (!(error instanceof Superseded)) throw error;
      return 'suspect';
    });
    if (result === 'suspect') this.interrupt();
    return result === 'intact';
  }

  private interrupt(): void {
    if (!this.hasEnded) this.context.mirror.interrupt();
    this.hasEnded = true;
  }
}
