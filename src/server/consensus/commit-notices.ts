// Saves the appends that only carry a commit index, while one client writes key after key.
//
// The next entry carries the index anyway, so the leader holds such an append for up to HOLD_MS and drops
// it if that entry comes. To Raft this is a delayed or lost message. It is held only if:
//
// - The follower is idle: it has had no watcher and no read for a second. It then marks its acknowledgements
//   with IDLE, which other leaders ignore. For the next reader, it repeats the last one without the mark.
// - The follower did not forward the entry.
// - The entry is a put, delete or transaction. A follower checks users and leases against its local state.
// - The entry came alone, right after the previous commit. An isolated write is announced at once.

import type { Index, MemberId, Term } from '../../base/units.js';
import type { Host, TimerHandle } from '../../host/host.js';
import { type Entry, EntryType, type Message, MessageType } from '../../wire/gen/raftpb.js';
import { isKeyWrite } from '../../wire/internal-raft-request.js';

export const HOLD_MS = 5;
export const IDLE_AFTER_US = 1_000_000;
const IDLE = Uint8Array.of(1);

export interface CommitNoticesPorts {
  readonly host: Pick<Host, 'clock' | 'timers'>;
  readonly send: (messages: readonly Message[]) => void;
  readonly hasWatchers: () => boolean;
  readonly term: () => Term;
}

interface Follower {
  isIdle: boolean;
  /** The last entry that it has forwarded. */
  proposedIndex: Index;
  /** When a commit index was last due for it. */
  committedUs: number;
  /** The entry whose commit may be held, or 0. */
  holdableIndex: Index;
  held: Message | undefined;
}

export class CommitNotices {
  private readonly ports: CommitNoticesPorts;
  /** Only members that this one has sent appends to. */
  private readonly followers = new Map<MemberId, Follower>();
  private timer: TimerHandle | undefined;
  /** On a follower: whether it had a reader since its last acknowledgement, and when it last noticed one. */
  private hasReader = false;
  private readerUs = Number.NEGATIVE_INFINITY;
  /** The last acknowledgement, if it was marked. */
  private idleAcknowledgement: Message | undefined;

  constructor(ports: CommitNoticesPorts) {
    this.ports = ports;
  }

  /** HOT: bench/suites/serial. */
  send(messages: readonly Message[]): void {
    const due: Message[] = [];
    for (const message of messages) {
      if (message.type === MessageType.appResp) this.mark(message);
      if (message.type !== MessageType.app || !this.holds(message)) due.push(message);
    }
    this.updateTimer();
    if (due.length > 0) this.ports.send(due);
  }

  /** HOT: bench/suites/serial. Call it for each message from another member. */
  observe({ type, from, context }: Message): void {
    const follower = type === MessageType.appResp ? this.followers.get(from) : undefined;
    if (follower === undefined) return;
    follower.isIdle = context?.[0] === IDLE[0];
    if (!follower.isIdle) this.release(follower);
  }

  /** HOT: bench/load range. A read or a watch begins on this member. */
  onReader(): void {
    const last = this.idleAcknowledgement;
    this.hasReader = true;
    this.idleAcknowledgement = undefined;
    if (last !== undefined && last.term === this.ports.term())
      this.ports.send([{ ...last, context: undefined }]);
  }

  /** The log ends at `index` with the entries that this member has forwarded. */
  onForwarded(from: MemberId, index: Index): void {
    const follower = this.followers.get(from);
    if (follower !== undefined) follower.proposedIndex = index;
  }

  readonly flush = (): void => {
    for (const follower of this.followers.values()) this.release(follower);
    this.updateTimer();
  };

  private mark(acknowledgement: Message): void {
    const nowUs = this.ports.host.clock.monotonicUs();
    if (this.hasReader || this.ports.hasWatchers()) this.readerUs = nowUs;
    this.hasReader = false;
    const isIdle = !acknowledgement.reject && nowUs - this.readerUs >= IDLE_AFTER_US;
    if (isIdle) acknowledgement.context = IDLE;
    this.idleAcknowledgement = isIdle ? acknowledgement : undefined;
  }

  private holds(append: Message): boolean {
    const { entries, index, commit } = append;
    const follower = this.followerOf(append.to);
    const nowUs = this.ports.host.clock.monotonicUs();
    follower.held = undefined;
    if (entries.length > 0) {
      const isSequential = commit === index && nowUs - follower.committedUs < HOLD_MS * 1000;
      const isHoldable = isSequential && entries.length === 1 && isPlainWrite(entries[0]);
      follower.holdableIndex = isHoldable ? index + 1 : 0;
      return false;
    }
    follower.committedUs = nowUs;
    if (commit === follower.holdableIndex && follower.isIdle && follower.proposedIndex !== commit)
      follower.held = append;
    follower.holdableIndex = 0;
    return follower.held !== undefined;
  }

  private release(follower: Follower): void {
    const { held } = follower;
    follower.held = undefined;
    if (held !== undefined) this.ports.send([held]);
  }

  private updateTimer(): void {
    for (const { held } of this.followers.values()) {
      if (held === undefined) continue;
      this.timer ??= this.ports.host.timers.after(HOLD_MS, this.flush);
      return;
    }
    this.timer?.cancel();
    this.timer = undefined;
  }

  private followerOf(id: MemberId): Follower {
    const known = this.followers.get(id);
    if (known !== undefined) return known;
    const follower = {
      ...{ isIdle: false, proposedIndex: 0, holdableIndex: 0, held: undefined },
      ...{ committedUs: Number.NEGATIVE_INFINITY },
    };
    this.followers.set(id, follower);
    return follower;
  }
}

function isPlainWrite({ type = EntryType.normal, data }: Entry): boolean {
  return type === EntryType.normal && data !== undefined && isKeyWrite(data);
}
