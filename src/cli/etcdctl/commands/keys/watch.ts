// `watch`: shows changes as they happen, and runs a program for each if one is named.
//
// Keys come from the operands or, for programs in containers, from ETCDCTL_WATCH_KEY and
// ETCDCTL_WATCH_RANGE_END. Lost connections are nobody's business: the client goes on where it was.
// A watch ends by the server's word alone, say because what it wants to tell is compacted.

import { fromLatin1 } from '../../../../base/bytes.js';
import { type Client, EtcdError } from '../../../../client/client.js';
import { prefixEnd } from '../../../../client/calls/keys.js';
import type { ResponseWatch } from '../../../../client/keyspace/watch.js';
import {
  newWatchResponse,
  type WatchCreateRequest,
  type WatchResponse,
} from '../../../../wire/gen/etcdserverpb.js';
import { explain } from '../../explain.js';
import { badArguments, ExitCode, Failure } from '../../../command/failure.js';
import type { FlagValues } from '../../../command/flag-set.js';
import { bytesOf, quote, quoteBytes } from '../../../command/go-text.js';
import type { Invocation } from '../../invocation.js';
import { OPEN_END } from '../../../keys/key-range.js';
import { runProgram } from '../program.js';
import type { WatchOperands } from './watch-session.js';

const NO_KEY = 'bad number of arguments';

export async function watch(call: Invocation): Promise<void> {
  const fromEnvironment = environmentKeys(call);
  if (call.flags.boolean('interactive')) {
    const flag = call.command.flags?.find(
      ({ name }) => name !== 'interactive' && call.flags.isGiven(name),
    );
    if (flag !== undefined || call.operands.some((operand) => operand !== 'true')) {
      throw badArguments(
        'watch --interactive takes its keys and watch flags from standard input; write them there, as in "watch KEY --prefix"',
      );
    }
    const { watchInteractively } = await import('./watch-session.js');
    await watchInteractively(call, fromEnvironment, {
      joinOperands,
      watchRequestOf,
      openWatch,
      follow,
    });
    return;
  }
  const separator = call.args.indexOf('--');
  const program = separator < 0 ? [] : call.args.slice(separator + 1);
  const keys = call.byteOperands.slice(0, call.operands.length - program.length);
  const hasSeparator = separator >= 0;
  const operands = joinOperands({ keys, program }, hasSeparator, fromEnvironment);
  const request = watchRequestOf(operands.keys, call.flags);
  if (typeof request === 'string') throw badArguments(request);
  const client = await call.connect('watch');
  await follow(call, openWatch(client, request), operands.program);
  throw new Failure(ExitCode.interrupted, 'watch is canceled by the server');
}

function environmentKeys({ surroundings }: Invocation): string[] {
  const { ETCDCTL_WATCH_KEY: key = '', ETCDCTL_WATCH_RANGE_END: end = '' } =
    surroundings.environment;
  if (key === '' && end !== '') {
    throw badArguments(`ETCDCTL_WATCH_KEY is empty but got ETCDCTL_WATCH_RANGE_END=${quote(end)}`);
  }
  return [key, end].filter((text) => text !== '').map(bytesOf);
}

/** Keys are given in one place only. */
function joinOperands(
  { keys, program }: WatchOperands,
  hasSeparator: boolean,
  fromEnvironment: readonly string[],
): WatchOperands {
  if (hasSeparator && program.length === 0) {
    throw badArguments(`${NO_KEY} (found separator --, but no commands)`);
  }
  if (fromEnvironment.length === 0) return { keys, program };
  if (keys.length > 0) throw badArguments(`${NO_KEY} (found conflicting environment key)`);
  return { keys: fromEnvironment, program };
}

/** A text is a validation error. */
function watchRequestOf(
  keys: readonly string[],
  flags: FlagValues,
): Partial<WatchCreateRequest> | string {
  const [key, end] = keys;
  if (key === undefined) return NO_KEY;
  if (keys.length > 2)
    return `${NO_KEY} (watch takes one key or one range; put -- before a command)`;
  const isPrefix = flags.boolean('prefix');
  const hasEnd = keys.length === 2;
  if (hasEnd && isPrefix) return '`range_end` and `--prefix` are mutually exclusive';
  const rangeEnd = isPrefix ? prefixEnd(key) : ((hasEnd ? end : undefined) ?? '');
  return {
    key: isPrefix && key === '' ? OPEN_END : key,
    rangeEnd,
    startRevision: flags.integer('rev'),
    prevKv: flags.boolean('prev-kv'),
    progressNotify: flags.boolean('progress-notify'),
  };
}

function openWatch(client: Client, request: Partial<WatchCreateRequest>): ResponseWatch {
  return client.watchResponses(request, { requireLeader: true });
}

/** Until the server ends the watch. */
async function follow(
  call: Invocation,
  responses: ResponseWatch,
  program: readonly string[],
): Promise<void> {
  let farewell = newWatchResponse({ canceled: true });
  try {
    for await (const response of responses) {
      // Why it ends is told by the error that follows.
      if (response.canceled) farewell = response;
      else await show(call, response, program);
    }
  } catch (error) {
    if (!(error instanceof EtcdError)) throw error;
    const { cancelReason } = farewell;
    const words = cancelReason.startsWith('rpc error: ') ? cancelReason : explain(error);
    call.warn(`watch was canceled (${words})`);
    call.print('watch', { response: farewell });
  }
}

async function show(
  call: Invocation,
  response: WatchResponse,
  program: readonly string[],
): Promise<void> {
  const revision = response.header?.revision ?? 0;
  if (response.events.length === 0 && call.format !== 'yaml')
    call.say(`progress notify: ${revision}`);
  call.print('watch', { response });
  if (program.length === 0) return;
  for (const { type, kv } of response.events) {
    const { exitCode, complaint } = await runProgram(program, {
      ...call.surroundings.environment,
      ETCD_WATCH_REVISION: String(revision),
      ETCD_WATCH_EVENT_TYPE: type === 0 ? '"PUT"' : '"DELETE"',
      ETCD_WATCH_KEY: quoteBytes(fromLatin1(kv?.key ?? '')),
      ETCD_WATCH_VALUE: quoteBytes(kv?.value ?? new Uint8Array(0)),
    });
    if (exitCode === 0) continue;
    call.warn(`command [${program.map(quote).join(' ')}] error (${complaint})`);
    throw new Failure(ExitCode.error, '');
  }
}
