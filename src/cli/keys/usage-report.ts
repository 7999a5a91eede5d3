// The query and the output of `du`: space by directory.

import { fromLatin1 } from '../../base/bytes.js';
import { sizeText } from '../../base/quantities.js';
import { printableJson } from '../../base/unprintable.js';
import { type UsageQuery, type UsageSummary, usageQueryError } from '../../base/usage-tally.js';
import { bytesField } from '../../client/admin/export-lines.js';
import type { PrefixUsage } from '../../wire/gen/etcdts.js';
import { badArguments, ExitCode, Failure } from '../command/failure.js';
import type { FlagValues } from '../command/flag-set.js';
import type { KeyCall } from './key-call.js';
import { textOf } from './key-text.js';

const COLUMN_WIDTH = 9;

export interface Report extends UsageSummary {
  readonly hasHistory: boolean;
}

export function usageQueryOf(
  [prefix = '', ...more]: readonly string[],
  flags: FlagValues,
): UsageQuery {
  if (more.length > 0) throw badArguments('du takes at most one argument, a key prefix');
  const [depth, limit, top] = ['depth', 'limit', 'top'].map((name) => flags.integer(name));
  const query = { prefix, depth, limit, top };
  const invalid = usageQueryError(query);
  if (invalid !== undefined) throw badArguments(`--${invalid}`);
  return query;
}

export function printUsage(call: KeyCall, report: Report): void {
  if (report.incomplete) {
    const message = 'too many directories to compare; lower --depth or give a longer prefix';
    throw new Failure(ExitCode.error, message);
  }
  if (call.flags.text('write-out') === 'json') call.out.line(printableJson(jsonOf(report)));
  else printTable(call, report);
}

function jsonOf({ total, prefixes, largestKeys, more, incomplete, hasHistory }: Report): object {
  const directory = ({ prefix, keys, liveBytes, historyBytes }: PrefixUsage): object => ({
    ...bytesField('prefix', fromLatin1(prefix)),
    keys,
    live_bytes: liveBytes,
    history_bytes: hasHistory ? historyBytes : null,
  });
  return {
    total: total && directory(total),
    prefixes: prefixes.map(directory),
    largest_keys: largestKeys.map(({ key, liveBytes }) => ({
      ...bytesField('key', fromLatin1(key)),
      live_bytes: liveBytes,
    })),
    more,
    incomplete,
  };
}

function printTable(call: KeyCall, report: Report): void {
  const row = (cells: readonly string[], name: string): void =>
    call.out.line([...cells.map((cell) => cell.padStart(COLUMN_WIDTH)), name].join('  '));
  const sizes = ({ keys, liveBytes, historyBytes }: PrefixUsage): string[] => [
    String(keys),
    sizeText(liveBytes),
    report.hasHistory ? sizeText(historyBytes) : '-',
  ];
  row(['KEYS', 'LIVE', 'HISTORY'], 'PREFIX');
  for (const usage of report.prefixes) row(sizes(usage), textOf(call, fromLatin1(usage.prefix)));
  if (report.total !== undefined) row(sizes(report.total), 'total');
  if (report.largestKeys.length > 0) {
    call.out.line('');
    row(['SIZE'], 'LARGEST KEYS');
  }
  for (const { key, liveBytes } of report.largestKeys) {
    row([sizeText(liveBytes)], textOf(call, fromLatin1(key)));
  }
  call.out.flush();
  if (report.more) call.warn('Smaller directories are omitted; raise --limit to see them');
}
