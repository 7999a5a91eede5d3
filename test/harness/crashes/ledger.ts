// What the scripted member has promised, and whether a member that was started from the remains
// kept it.
//
// The script publishes every revision in its turn; a start after a crash in the middle may come to
// any revision from the last one acknowledged on, even to one whose request was only in the log. So
// it says what it found, and is judged when the script has come there too. One revision has one
// content, and with one compact revision one hash, in all lives.

import { crc32c } from '../../../src/base/crc32c.js';
import type { PublishedChange } from '../../../src/sim/checkers/history.js';
import { demand, violation } from '../../../src/sim/violation.js';
import { decodeKeyValue, type KeyValue } from '../../../src/wire/gen/mvccpb.js';

/** What a started member shows. */
export interface Finding {
  readonly revision: number;
  readonly compactRevision: number;
  readonly hash: number;
  /** All keys of the newest revision. */
  readonly kvs: readonly KeyValue[];
  /** Where the member died before, for the message. */
  readonly where: string;
}

export class Ledger {
  /** The newest revision that an answer has shown. */
  acknowledgedRevision = 1;
  /** -1: never compacted, as HashKV says it. */
  acknowledgedCompaction = -1;
  private readonly keys = new Map<string, string>();
  /** Everything that can be read at a revision, as text. */
  private readonly contents = new Map([[1, '']]);
  private readonly hashes = new Map<string, { hash: number; where: string }>();
  /** Findings at revisions that the script has not come to yet. */
  private early: { revision: number; content: string; where: string }[] = [];

  publish(revision: number, changes: readonly PublishedChange[]): void {
    for (const { key, tombstone, bytes } of changes) {
      if (tombstone) this.keys.delete(key);
      else this.keys.set(key, textOf(decodeKeyValue(bytes)));
    }
    const content = contentOf([...this.keys.values()]);
    const known = this.contents.get(revision);
    demand(known === undefined || known === content, `revision ${revision} has two contents`);
    this.contents.set(revision, content);
  }

  /** A started member shows no less than what was acknowledged, and nothing else. */
  judge(finding: Finding): void {
    const { revision, compactRevision, hash, where } = finding;
    if (revision < this.acknowledgedRevision) {
      violation(`${where}: revision ${this.acknowledgedRevision} is lost, ${revision} is there`);
    }
    if (compactRevision < this.acknowledgedCompaction) {
      violation(`${where}: compaction ${this.acknowledgedCompaction} is lost`);
    }
    const point = `${revision} compacted at ${compactRevision}`;
    const known = this.hashes.get(point);
    if (known === undefined) this.hashes.set(point, { hash, where });
    else if (known.hash !== hash) {
      violation(`${where}: hash ${hash} at ${point}; ${known.hash} ${known.where}`);
    }
    const content = contentOf(finding.kvs.map(textOf));
    if (this.contents.has(revision)) this.compare({ revision, content, where });
    else this.early.push({ revision, content, where });
  }

  /** The script is over: what was found early has been written, or should not be there. */
  close(): void {
    for (const finding of this.early) this.compare(finding);
    this.early = [];
  }

  private compare(finding: { revision: number; content: string; where: string }): void {
    const expected = this.contents.get(finding.revision);
    if (expected === finding.content) return;
    violation(
      `${finding.where}: revision ${finding.revision} shows\n${finding.content}\n` +
        `and not\n${expected}`,
    );
  }
}

function textOf({ key, value, createRevision, modRevision, version }: KeyValue): string {
  const sum = crc32c(0, value) >>> 0;
  return `${key} ${createRevision} ${modRevision} ${version} ${value.length} ${sum}`;
}

function contentOf(lines: readonly string[]): string {
  return [...lines].sort().join('\n');
}
