// `--auto-compaction-mode` and `--auto-compaction-retention`: how much history is kept. A plain
// number means hours, or revisions; everything else is a duration. In etcd's words where it is
// none. Source: etcd server/embed/{config,etcd}.go (Validate, parseCompactionRetention).

import type { Retention } from './member-options.js';
import { parseDurationMs } from './flag-values.js';
import type { OptionReader } from './option-reader.js';

const HOUR_MS = 3_600_000;

export function modeComplaint(read: OptionReader): string | undefined {
  const mode = read.text('auto-compaction-mode');
  if (mode === '') return 'undefined auto-compaction-mode';
  if (mode === 'periodic' || mode === 'revision') return undefined;
  return `unknown auto-compaction-mode ${JSON.stringify(mode)}`;
}

export function retentionComplaint(read: OptionReader): string | undefined {
  const text = read.text('auto-compaction-retention');
  if (text === '' || isCount(text)) return undefined;
  const durationMs = parseDurationMs(text);
  const quoted = JSON.stringify(text);
  if (durationMs === 0) return undefined;
  if (durationMs === undefined) {
    const unit = /^[-+]?\d{1,18}(?:\.\d+)?([a-z]*)$/i.exec(text)?.[1];
    let reason = unit === '' ? 'missing unit in duration' : 'invalid duration';
    if (unit && parseDurationMs(`1${unit}`) === undefined)
      reason = `unknown unit "${unit}" in duration`;
    return `error parsing CompactionRetention: time: ${reason} ${quoted}`;
  }
  // etcd takes the nanoseconds of a duration for a count of revisions, and a negative one as it is.
  const error = `--auto-compaction-retention=${text} is invalid for the compaction mode`;
  if (durationMs < 0) return `${error}; it must not be negative`;
  if (read.text('auto-compaction-mode') === 'periodic') return undefined;
  return `${error} revision, which takes a number of revisions, such as 10000; to keep ${text} of history, set --auto-compaction-mode=periodic. Go etcd counts the nanoseconds as revisions, and so keeps all history in practice; for that, set the retention to 0`;
}

/** undefined: all history is kept. */
export function retentionOf(read: OptionReader): Retention | undefined {
  const text = read.text('auto-compaction-retention');
  if (read.text('auto-compaction-mode') === 'revision') {
    const revisions = Number(text);
    return revisions > 0 ? { kind: 'revision', revisions } : undefined;
  }
  const periodMs = isCount(text) ? Number(text) * HOUR_MS : (parseDurationMs(text) ?? 0);
  return periodMs > 0 ? { kind: 'periodic', periodMs } : undefined;
}

/** What has more digits is none of Go's numbers. */
function isCount(text: string): boolean {
  return /^\+?\d{1,18}$/.test(text);
}
