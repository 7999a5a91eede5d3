// `du`: space by directory.

import { fromLatin1 } from '../../../../base/bytes.js';
import { sizeText } from '../../../../base/quantities.js';
import { printableJson } from '../../../../base/unprintable.js';
import { usageQueryError } from '../../../../base/usage-tally.js';
import type { PrefixUsage } from '../../../../wire/gen/etcdts.js';
import { badArguments } from '../../../command/failure.js';
import { Progress } from '../../../command/progress.js';
import type { Invocation } from '../../invocation.js';
import { measure, type Report } from '../../key-usage.js';
import { bytesField } from '../../transfer/export-format.js';
import { remoteOf } from '../remotes.js';
import { requireTextOrJson, textOf } from '../text-output.js';

const COLUMN_WIDTH = 9;

export async function du(call: Invocation): Promise<void> {
  const [prefix = '', ...more] = call.byteOperands;
  if (more.length > 0) throw badArguments('du takes at most one argument, a key prefix');
  const [depth, limit, top] = ['depth', 'limit', 'top'].map((name) => call.flags.integer(name));
  const query = { prefix, depth, limit, top };
  const invalid = usageQueryError(query);
  if (invalid !== undefined) throw badArguments(`--${invalid}`);
  await requireTextOrJson(call);
  const client = await call.connect(undefined);
  const progress = new Progress('scanning keys');
  progress.tick();
  const report = await measure(call, client, remoteOf(call, 'du', client).range, query).finally(
    () => progress.end(),
  );
  if (call.format === 'json') call.say(printableJson(jsonOf(report)));
  else print(call, report);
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

function print(call: Invocation, report: Report): void {
  const row = (cells: readonly string[], name: string): void =>
    call.say([...cells.map((cell) => cell.padStart(COLUMN_WIDTH)), name].join('  '));
  const sizes = ({ keys, liveBytes, historyBytes }: PrefixUsage): string[] => [
    String(keys),
    sizeText(liveBytes),
    report.hasHistory ? sizeText(historyBytes) : '-',
  ];
  row(['KEYS', 'LIVE', 'HISTORY'], 'PREFIX');
  for (const usage of report.prefixes) row(sizes(usage), textOf(call, fromLatin1(usage.prefix)));
  if (report.total !== undefined) row(sizes(report.total), 'total');
  if (report.largestKeys.length > 0) {
    call.say('');
    row(['SIZE'], 'LARGEST KEYS');
  }
  for (const { key, liveBytes } of report.largestKeys) {
    row([sizeText(liveBytes)], textOf(call, fromLatin1(key)));
  }
  if (report.incomplete) {
    call.warn('Warning: too many directories to compare; lower --depth or give a longer prefix');
  } else if (report.more) call.warn('Smaller directories are omitted; raise --limit to see them');
}
