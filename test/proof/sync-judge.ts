// Judges a traced run of a server on a new data directory: would a power failure at any moment have
// lost or damaged anything that it had promised?
//
//   answers    A put's answer begins only when the log write that holds its key is durable, and so
//              are the names of that segment and of everything above it.
//   segments   A segment gets its name only when its bytes, and the segment before, are durable;
//              a directory when the names in it are. A later write repeats stored records unchanged.
//   database   Pages → sync → meta → sync. No page of the durable root is written over, nor one of
//              the root that is about to replace it.
//   snapshots  The log names a snapshot only when the `.snap` file of that index is durable, name
//              included, and the durable database has come as far. A segment goes only when the
//              next one begins no later than behind a durable snapshot.
//
// What is durable is durable-files.ts's to say, from system calls alone.

import { basename } from 'node:path';
import { bytesOf, type Call, pathsOf, positionOf, readCalls } from './strace-calls.js';
import { type Change, DurableFiles, type TracedFile } from './durable-files.js';
import type { Acknowledged } from './put-load.js';
import { TracedAnswers } from './traced-answers.js';
import { PAGE_BYTES, TracedDatabase, type TracedRoot } from './traced-database.js';
import { keysIn, snapshotIndexIn } from './traced-log.js';
import { TracedSegment } from './traced-segment.js';

export type Rule =
  | 'answer before its log write was durable'
  | 'answer before its segment had a durable name'
  | 'answer that was never seen, or key that was never logged'
  | 'stored record changed by a later write'
  | 'segment named before it was durable'
  | 'segment named before the one before it was durable'
  | 'directory named before the names in it were durable'
  | 'meta written before its pages were durable'
  | 'pages written before the meta before them was durable'
  | 'page in use written over'
  | 'snapshot recorded before its file was durable'
  | 'snapshot recorded before the database was durable'
  | 'segment removed that is still needed';

export interface Judgement {
  /** The first breach of each rule, and how many there were. */
  readonly breaches: ReadonlyMap<Rule, { readonly first: string; readonly count: number }>;
  readonly counts: Counts;
}

interface Counts {
  answers: number;
  logWrites: number;
  segments: number;
  commits: number;
  growths: number;
  snapshots: number;
  removals: number;
}

interface LogWrite {
  readonly segment: TracedFile;
  readonly change: Change;
  /** Its place among all writes of records. */
  readonly order: number;
}

const SEGMENT = /^[0-9a-f]{16}-([0-9a-f]{16})\.wal$/;

/** One life of the process. */
export interface Life {
  readonly tracePath: string;
  /** The database file as this life found it; undefined: there was none. */
  readonly database: Buffer | undefined;
}

export interface Run {
  /** All but the last ended by SIGKILL. */
  readonly lives: readonly Life[];
  /** It was there, and empty. */
  readonly dataDir: string;
  readonly acknowledged: readonly Acknowledged[];
}

export function judge(run: Run): Judgement {
  const judgement = new SyncJudge(run);
  for (const { tracePath, database } of run.lives) {
    if (database !== undefined) judgement.restart(database);
    for (const { kind, call } of readCalls(tracePath)) {
      if (kind === 'begin') judgement.begin(call);
      else judgement.end(call);
    }
  }
  return judgement.result();
}

class SyncJudge {
  private readonly dataDir: string;
  private readonly files: DurableFiles;
  private readonly answers = new TracedAnswers();
  private readonly database = new TracedDatabase();
  private readonly breaches = new Map<Rule, { first: string; count: number }>();
  private readonly counts: Counts = {
    answers: 0,
    logWrites: 0,
    segments: 0,
    commits: 0,
    growths: 0,
    snapshots: 0,
    removals: 0,
  };
  /** Stream of its answer → key; gone once judged. */
  private readonly waiting: Map<string, string>;
  private readonly logged = new Map<string, LogWrite>();
  private readonly logWrites: LogWrite[] = [];
  /** By segment name. */
  private readonly contents = new Map<string, TracedSegment>();
  /** Where the records end once a write has returned. */
  private readonly pendingEnds = new Map<Call, { content: TracedSegment; end: number }>();
  /** Writes before this one are durable. */
  private durableWrites = 0;
  /** The newest segment that has a name. */
  private segment: TracedFile | undefined;
  private durableRoot: TracedRoot | undefined;
  /** Its meta page is written or being written, and not durable. */
  private nextRoot: TracedRoot | undefined;
  private durableSnapshot = 0;
  /** Snapshot records whose write has not returned. */
  private readonly snapshots = new Map<Call, number>();

  constructor(run: Run) {
    this.files = new DurableFiles(run.dataDir);
    this.dataDir = run.dataDir;
    this.waiting = new Map(
      run.acknowledged.map(({ key, port, stream }) => [`${port}/${stream}`, key]),
    );
  }

  /**
   * What the new process finds may be in the page cache alone: the newest segment, its name, and
   * the database with the root that its newest meta names.
   */
  restart(database: Buffer): void {
    const { files, segment } = this;
    files.restart();
    this.snapshots.clear();
    this.logWrites.length = 0;
    this.durableWrites = 0;
    if (segment?.parent !== undefined) {
      segment.named = files.doubt(segment.parent);
      this.logWrites.push({ segment, change: files.doubt(segment), order: 0 });
    }
    const file = files.find(`${this.dataDir}/member/snap/db`);
    if (file !== undefined) files.doubt(file);
    this.nextRoot = this.database.rootOf(this.database.load(database));
    this.durableRoot = undefined;
  }

  begin(call: Call): void {
    const file = this.files.fileOf(call);
    if (/^(write|writev|sendmsg|sendto)$/.test(call.name)) this.beginAnswers(call);
    else if (/^(rename|unlink)/.test(call.name)) this.beginNaming(call);
    else if (file?.name === 'db') this.beginDatabase(call, file);
    this.files.begin(call);
    if (file !== undefined && SEGMENT.test(file.name)) this.beginLogWrite(call, file);
  }

  end(call: Call): void {
    const file = this.files.fileOf(call);
    this.files.end(call);
    if (call.name === 'fdatasync' && file?.name === 'db' && this.nextRoot !== undefined) {
      this.durableRoot = this.nextRoot;
      this.nextRoot = undefined;
    }
    const pending = this.pendingEnds.get(call);
    if (pending !== undefined && (call.result ?? 0) > 0) pending.content.end = pending.end;
    this.durableSnapshot = this.snapshots.get(call) ?? this.durableSnapshot;
  }

  result(): Judgement {
    for (const [stream, key] of this.waiting) {
      this.breach('answer that was never seen, or key that was never logged', `${key} ${stream}`);
    }
    return { breaches: this.breaches, counts: this.counts };
  }

  // ------------------------------------------------------------------------------ the log

  private beginLogWrite(call: Call, segment: TracedFile): void {
    const change = this.files.changeOf(call);
    if (call.name !== 'pwrite64' || change === undefined) return;
    const content = this.contents.get(segment.name) ?? new TracedSegment();
    this.contents.set(segment.name, content);
    const [written, position] = [bytesOf(call), positionOf(call)];
    if (content.isChangedBy(written, position))
      this.breach('stored record changed by a later write', segment.name, call);
    const bytes = content.write(written, position);
    if (bytes.length === 0) return;
    this.pendingEnds.set(call, { content, end: content.end + bytes.length });
    this.segment = segment;
    const write = { segment, change, order: this.logWrites.length };
    this.logWrites.push(write);
    this.counts.logWrites++;
    for (const key of keysIn(bytes)) this.logged.set(key, write);
    const index = snapshotIndexIn(bytes);
    if (index > 0) this.beginSnapshotRecord(call, index);
  }

  private beginAnswers(call: Call): void {
    for (const stream of this.answers.streamsOf(call)) {
      const key = this.waiting.get(stream);
      const write = key === undefined ? undefined : this.logged.get(key);
      if (key === undefined || write === undefined) continue;
      this.waiting.delete(stream);
      this.counts.answers++;
      if (!this.isDurable(write)) {
        this.breach('answer before its log write was durable', key, call);
      }
      if (!write.segment.hasDurableName()) {
        this.breach('answer before its segment had a durable name', key, call);
      }
    }
  }

  /** It, and every record before it: behind a gap the log cannot be read. */
  private isDurable(write: LogWrite): boolean {
    const { logWrites } = this;
    for (; this.durableWrites <= write.order; this.durableWrites++) {
      const next = logWrites[this.durableWrites] as LogWrite;
      if (!next.change.hasReturned || next.segment.undurable.has(next.change)) return false;
    }
    return true;
  }

  private beginNaming(call: Call): void {
    const [from = '', to = ''] = pathsOf(call);
    const file = this.files.find(from);
    if (file === undefined) return;
    if (SEGMENT.test(basename(to))) this.nameSegment(call, file);
    else if (SEGMENT.test(file.name)) this.removeSegment(call, file);
    const inside = [...file.children.values()];
    if (inside.length === 0) return;
    if (!file.isDurable() || inside.some((one) => !one.isDurable())) {
      this.breach('directory named before the names in it were durable', `${from} → ${to}`, call);
    }
    this.segment = inside.find((one) => SEGMENT.test(one.name)) ?? this.segment;
  }

  private nameSegment(call: Call, file: TracedFile): void {
    this.counts.segments++;
    if (!file.isDurable()) this.breach('segment named before it was durable', file.path, call);
    if (this.segment?.isDurable() === false) {
      this.breach('segment named before the one before it was durable', file.path, call);
    }
    this.segment = file;
  }

  private removeSegment(call: Call, file: TracedFile): void {
    this.counts.removals++;
    const names = [...(file.parent?.children.keys() ?? [])].filter((name) => SEGMENT.test(name));
    const next = names.sort()[names.indexOf(file.name) + 1] ?? '';
    const firstIndex = Number.parseInt(SEGMENT.exec(next)?.[1] ?? 'f', 16);
    if (firstIndex > this.durableSnapshot + 1) {
      this.breach('segment removed that is still needed', file.path, call);
    }
  }

  private beginSnapshotRecord(call: Call, index: number): void {
    this.counts.snapshots++;
    this.snapshots.set(call, index);
    const end = `-${index.toString(16).padStart(16, '0')}.snap`;
    const directory = this.files.find(`${this.dataDir}/member/snap`);
    const file = [...(directory?.children.values() ?? [])].find((one) => one.name.endsWith(end));
    if (file?.isDurable() !== true || !file.hasDurableName()) {
      this.breach('snapshot recorded before its file was durable', `index ${index}`, call);
    }
    if ((this.durableRoot?.consistentIndex ?? 0) < index) {
      this.breach('snapshot recorded before the database was durable', `index ${index}`, call);
    }
  }

  // ------------------------------------------------------------------------- the database

  private beginDatabase(call: Call, file: TracedFile): void {
    if (call.name === 'ftruncate') this.counts.growths++;
    if (call.name !== 'pwrite64') return;
    const position = positionOf(call);
    const bytes = bytesOf(call);
    this.database.write(bytes, position);
    if (position >= 2 * PAGE_BYTES) {
      this.beginPages(call, { from: position / PAGE_BYTES, count: bytes.length / PAGE_BYTES });
      return;
    }
    this.counts.commits++;
    if (!file.isDurable()) {
      this.breach(
        'meta written before its pages were durable',
        `commit ${this.counts.commits}`,
        call,
      );
    }
    // A new file is written in one piece, both metas first.
    this.nextRoot = this.database.rootOf(bytes.length > PAGE_BYTES ? PAGE_BYTES : position);
  }

  private beginPages(call: Call, pages: { readonly from: number; readonly count: number }): void {
    const { from, count } = pages;
    if (this.nextRoot !== undefined) {
      this.breach('pages written before the meta before them was durable', `page ${from}`, call);
    }
    if (this.durableRoot?.pages.subarray(from, from + count).includes(1) === true) {
      this.breach('page in use written over', `one of ${count} from page ${from}`, call);
    }
  }

  private breach(rule: Rule, what: string, call?: Call): void {
    const known = this.breaches.get(rule);
    if (known !== undefined) known.count++;
    else {
      const when = call === undefined ? '' : ` (thread ${call.thread} at ${call.seconds})`;
      this.breaches.set(rule, { first: `${what}${when}`, count: 1 });
    }
  }
}
