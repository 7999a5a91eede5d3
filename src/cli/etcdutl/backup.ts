// `backup list`, `backup verify` and `backup restore`.

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { sizeText } from '../../base/quantities.js';
import { timeText } from '../../host/calendar.js';
import type { Archive } from '../../restore/archive-reader.js';
import type { History, Range } from '../../restore/history.js';
import { rebuild } from '../../restore/replay.js';
import { momentText, selectRange } from '../../restore/selection.js';
import { verifyHistory } from '../../restore/verify.js';
import { ORIGIN_FILE } from '../../storage/archive/names.js';
import { printTable } from '../command/box-table.js';
import { ExitCode, Failure } from '../command/failure.js';
import { goalOf, withArchive } from './backup-source.js';
import type { Call } from './call.js';
import { restoreFrom } from './snapshot-restore.js';

const COLUMNS = [
  'timeline',
  'first revision',
  'last revision',
  'first time',
  'last time',
  'snapshots',
  'size',
];

export async function list(call: Call): Promise<void> {
  const format = call.flags.text('write-out');
  if (!['simple', 'table', 'json'].includes(format)) {
    throw new Failure(ExitCode.badFeature, `${format} not supported as output format`);
  }
  const ranges = await withArchive(call, call.operands[0], async (archive, histories) => {
    for (const message of histories.flatMap(({ missing }) => missing)) archive.warn(message);
    return histories.flatMap((history) => history.ranges);
  });
  if (format === 'json') call.out.line(JSON.stringify(ranges.map(summaryOf)));
  else if (format === 'simple') for (const range of ranges) call.out.line(rangeText(range));
  else {
    const rows = ranges
      .map(summaryOf)
      .map(({ sizeBytes, ...rest }) => [
        ...Object.values(rest).map(String),
        sizeText(Number(sizeBytes)),
      ]);
    printTable(COLUMNS, rows, call.out);
  }
}

export async function verify(call: Call): Promise<void> {
  const ranges = await withArchive(call, call.operands[0], async (archive, histories) => {
    const problems: string[][] = [];
    for (const history of histories) {
      // A timeline can end before its first base is complete. A later one then replaces it.
      if (history.ranges.length === 0 && history !== histories.at(-1))
        archive.warn(history.missing[0]);
      else problems.push(await verifyHistory(archive, history));
    }
    const report = problems.flat().join('\n');
    if (report !== '') throw new Failure(ExitCode.error, `verification failed:\n${report}`);
    return histories.flatMap((history) => history.ranges);
  });
  for (const range of ranges) call.out.line(`verified ${rangeText(range)}`);
}

export async function restore(call: Call): Promise<void> {
  const [url] = call.operands;
  const goal = goalOf(call);
  let summary = '';
  await restoreFrom(call, url, (host, memberDir) =>
    withArchive(call, url, async (archive, histories) => {
      const range = selectRange(histories, goal);
      if (Object.keys(goal).length === 0) warnOfHigherRevisions(archive, histories, range);
      const { database, reached } = await rebuild(
        { host, archive, range, goal },
        join(memberDir, 'snap', 'db'),
      );
      await database.close();
      writeFileSync(join(memberDir, ORIGIN_FILE), `${range.timeline.clusterId}\n`, { flush: true });
      summary = `restored ${momentText(reached)} of timeline ${range.timeline.number}`;
    }),
  );
  call.out.line(summary);
}

/** A cluster that lost all its disks can restart empty, and then writes the newest timeline. */
function warnOfHigherRevisions(
  archive: Archive,
  histories: readonly History[],
  latest: Range,
): void {
  const higher = histories
    .flatMap(({ ranges }) => ranges)
    .findLast(({ last }) => last.revision > latest.last.revision);
  if (higher === undefined) return;
  archive.warn(
    `the newest timeline ends at revision ${latest.last.revision}, but an older one reaches ${momentText(higher.last)}; ` +
      `if the cluster restarted without its data, restore with --timeline ${higher.timeline.id}`,
  );
}

function rangeText({ timeline, first, last }: Range): string {
  return `timeline ${timeline.number} of cluster ${timeline.clusterId}: ${momentText(first)} to ${momentText(last)}`;
}

function summaryOf({
  timeline,
  first,
  last,
  bases,
  segments,
}: Range): Record<string, string | number> {
  return {
    timeline: timeline.id,
    firstRevision: first.revision,
    lastRevision: last.revision,
    firstTime: timeText(first.timeMs),
    lastTime: timeText(last.timeMs),
    snapshots: bases.length,
    sizeBytes: [...bases, ...segments].reduce((sum, { sizeBytes }) => sum + sizeBytes, 0),
  };
}
