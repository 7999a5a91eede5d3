// `watch -i`: watches are typed line by line, and all go on side by side.
//
// `watch [flags] key [end] [-- program args]` opens one, `progress` asks all of them how far they
// are. The session ends with its input.

import type { ResponseWatch } from '../../../../client/keyspace/watch.js';
import { badArguments, ExitCode, Failure } from '../../../command/failure.js';
import { FlagValues, parseFlags } from '../../../command/flag-set.js';
import type { Invocation } from '../../invocation.js';
import { wordsOf } from '../words.js';
import type { Client } from '../../../../client/client.js';
import type { WatchCreateRequest } from '../../../../wire/gen/etcdserverpb.js';
import type { FlagRow } from '../../../command/flag-row.js';

export interface WatchOperands {
  /** Bytes, one a character. */
  readonly keys: readonly string[];
  readonly program: readonly string[];
}

/** The steps of a single watch, which the session runs for each line. */
export interface WatchFunctions {
  joinOperands(
    given: WatchOperands,
    hasSeparator: boolean,
    fromEnvironment: readonly string[],
  ): WatchOperands;
  watchRequestOf(keys: readonly string[], flags: FlagValues): Partial<WatchCreateRequest> | string;
  openWatch(client: Client, request: Partial<WatchCreateRequest>): ResponseWatch;
  follow(call: Invocation, responses: ResponseWatch, program: readonly string[]): Promise<void>;
}

export async function watchInteractively(
  call: Invocation,
  fromEnvironment: readonly string[],
  watches: WatchFunctions,
): Promise<void> {
  const client = await call.connect('watch');
  const open = new Set<ResponseWatch>();
  // What a program of a watch fails with must end the session, which waits for its input.
  let fail: (error: unknown) => void = () => undefined;
  const failure = new Promise<never>((_, reject) => {
    fail = reject;
  });
  const begin = ({ request, program }: ParsedLine): void => {
    const responses = watches.openWatch(client, request);
    open.add(responses);
    watches.follow(call, responses, program).then(() => open.delete(responses), fail);
  };
  try {
    for (;;) {
      const line = await Promise.race([call.surroundings.input.line(), failure]);
      if (line === undefined) {
        throw new Failure(ExitCode.invalidInput, 'error reading watch request line: EOF');
      }
      const [command, ...words] = wordsOf(line);
      if (command === 'progress') for (const responses of open) responses.askProgress();
      else if (command === 'watch' && (words.length > 0 || fromEnvironment.length > 0)) {
        const parsed = parseLine(words, fromEnvironment, call.command.flags ?? [], watches);
        if (typeof parsed === 'string') call.warn(`Invalid command ${line} (${parsed})`);
        else begin(parsed);
      } else call.warn(complaintAbout(command, line));
    }
  } finally {
    for (const responses of open) responses.cancel();
  }
}

function complaintAbout(command: string | undefined, line: string): string {
  if (command === undefined) return `Invalid command: ${line} (watch and progress supported)`;
  if (command !== 'watch') return `Invalid command ${line} (only support watch)`;
  return `Invalid command ${line} (command type or key is not provided)`;
}

interface ParsedLine {
  readonly request: Partial<WatchCreateRequest>;
  readonly program: readonly string[];
}

/** A text is a complaint that the session survives; wrong flags end it. */
function parseLine(
  words: readonly string[],
  fromEnvironment: readonly string[],
  rows: readonly FlagRow[],
  { joinOperands, watchRequestOf }: WatchFunctions,
): ParsedLine | string {
  const separator = words.indexOf('--');
  const hasSeparator = separator >= 0;
  const parsed = parseFlags(rows, hasSeparator ? words.slice(0, separator) : words);
  if (typeof parsed === 'string') throw badArguments(parsed);
  const program = hasSeparator ? words.slice(separator + 1).map(textOf) : [];
  const given = { keys: parsed.operands, program };
  const operands = joinOperands(given, hasSeparator, fromEnvironment);
  const request = watchRequestOf(operands.keys, new FlagValues(rows, parsed.given));
  if (typeof request !== 'string') return { request, program };
  if (operands.keys.length === 0 && !hasSeparator) throw badArguments(request);
  return request;
}

function textOf(bytes: string): string {
  return Buffer.from(bytes, 'latin1').toString('utf8');
}
