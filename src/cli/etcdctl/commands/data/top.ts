// `top`: the clients and keys that load the cluster.

import { fromLatin1 } from '../../../../base/bytes.js';
import { printableJson } from '../../../../base/unprintable.js';
import { SORTS } from '../../../../client/admin/traffic.js';
import { TRAFFIC_ROWS_MAX, TRAFFIC_WINDOW_SECONDS_MAX } from '../../../../wire/traffic-rows.js';
import { badArguments, ExitCode, Failure } from '../../../command/failure.js';
import type { Invocation } from '../../invocation.js';
import { Collector } from '../../top/collector.js';
import { type Layout, missingLines, reportJson, reportLines } from '../../top/report-text.js';
import { SCREEN_VIEWS, Screen } from '../../top/screen.js';
import { requireTextOrJson, textOf } from '../text-output.js';

export async function top(call: Invocation): Promise<void> {
  const { flags } = call;
  if (call.operands.length > 0)
    throw badArguments('top takes no arguments; use --by to select a view');
  const layout = layoutOf(call);
  const windowSeconds = Math.ceil(secondsOf(call, 'window'));
  const intervalMs = 1000 * secondsOf(call, 'interval');
  await requireTextOrJson(call);
  // Prompts for a password once, before the members are asked concurrently.
  (await call.connect(undefined)).close();
  const collector = new Collector(call, windowSeconds);
  const traffic = await collector.collect();
  if (traffic.reports.length === 0)
    throw new Failure(
      ExitCode.error,
      ['no member reported its traffic', ...missingLines(traffic)].join('\n'),
    );
  const isTerminal =
    process.stdout.isTTY && process.stdin.isTTY && call.surroundings.environment.TERM !== 'dumb';
  if (call.format === 'json') call.say(printableJson(reportJson(traffic, layout)));
  else if (isTerminal && !flags.boolean('once')) {
    const limit = flags.isGiven('limit') ? layout.limit : TRAFFIC_ROWS_MAX;
    await new Screen(traffic, { ...layout, limit }).run(collector, intervalMs);
  } else for (const { text } of reportLines(traffic, layout)) call.say(text);
}

function layoutOf(call: Invocation): Layout {
  const limit = call.flags.integer('limit');
  if (limit < 1 || limit > TRAFFIC_ROWS_MAX)
    throw badArguments(`--limit must be from 1 to ${TRAFFIC_ROWS_MAX}`);
  const keyText = (key: string): string => textOf(call, fromLatin1(key));
  return {
    view: choiceOf(call, 'by', SCREEN_VIEWS),
    sort: choiceOf(call, 'sort', SORTS),
    limit,
    keyText,
  };
}

function choiceOf<Choice extends string>(
  { flags }: Invocation,
  name: string,
  choices: readonly Choice[],
): Choice {
  const text = flags.text(name);
  const choice = choices.find((one) => [text, `${text}s`, `${text}es`].includes(one));
  if (choice === undefined) throw badArguments(`--${name} must be one of ${choices.join(', ')}`);
  return choice;
}

function secondsOf({ flags }: Invocation, name: string): number {
  const seconds = flags.durationMs(name) / 1000;
  if (seconds < 1 || seconds > TRAFFIC_WINDOW_SECONDS_MAX)
    throw badArguments(`--${name} must be from 1s to ${TRAFFIC_WINDOW_SECONDS_MAX / 60}m`);
  return seconds;
}
