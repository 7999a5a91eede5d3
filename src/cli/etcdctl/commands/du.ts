// `du`: space by directory. An etcd-ts member computes it; from Go etcd the keys are downloaded.

import { fromLatin1 } from '../../../base/bytes.js';
import { Code } from '../../../base/errors.js';
import { sizeText } from '../../../base/quantities.js';
import {
  type UsageQuery,
  usageQueryError,
  type UsageSummary,
  UsageTally,
} from '../../../base/usage-tally.js';
import { type Client, EtcdError } from '../../../client/client.js';
import type { PrefixUsage } from '../../../wire/gen/etcdts.js';
import { badArguments } from '../../command/failure.js';
import { Progress } from '../../command/progress.js';
import { type Invocation, UNLIMITED } from '../invocation.js';
import { prefixRange } from '../key-range.js';
import { bytesField } from '../transfer/export-format.js';
import { scanKeys } from '../../../transfer/key-scan.js';
import { remoteOf } from './remotes.js';
import { requireTextOrJson, textOf } from './text-output.js';

interface Report extends UsageSummary {
  readonly hasHistory: boolean;
}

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
  const report = await measure(call, client, query).finally(() => progress.end());
  if (call.format === 'json') call.say(JSON.stringify(jsonOf(report)));
  else print(call, report);
}

async function measure(call: Invocation, client: Client, query: UsageQuery): Promise<Report> {
  // The scan has no time limit by default, so an unreachable endpoint must fail before it.
  await client.rpc.cluster.memberList({}, call.limit);
  try {
    const limit = call.flags.isGiven('command-timeout') ? call.limit : UNLIMITED;
    return { ...(await client.rpc.usage.keyUsage(query, limit)), hasHistory: true };
  } catch (error) {
    if (!(error instanceof EtcdError) || error.code !== Code.unimplemented) throw error;
  }
  call.warn('Warning: this endpoint cannot compute usage; downloading the keys, without history');
  const tally = new UsageTally(query);
  const range = { ...prefixRange(query.prefix), serializable: true };
  for await (const { key, value } of scanKeys(remoteOf(call, 'du', client).range, range)) {
    tally.add(key, value.length, true);
  }
  return { ...tally.summary(), hasHistory: false };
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
