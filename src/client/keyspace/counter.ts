// `kv.increment`: the Counter service where the server has it, and compare-and-swap elsewhere.
// Neither repeats a write whose outcome is unknown.

import { addToCounter, isInt64, parseCounter } from '../../base/counter-value.js';
import { Code, isEtcdError } from '../../base/errors.js';
import { CLIENT_STM_PAUSE_MS, CLIENT_STM_PAUSE_MS_MAX } from '../../base/limits.js';
import { counterSwap } from '../../wire/counter-swap.js';
import { newRangeRequest } from '../../wire/gen/etcdserverpb.js';
import { rejectArgument } from '../calls/arguments.js';
import type { Timed } from '../calls/call-order.js';
import type { Caller, RequestOptions } from '../calls/calls.js';
import { EtcdError } from '../calls/etcd-error.js';
import { counterMethods, kvMethods } from '../../wire/gen/methods.js';
import { remaining, sleep, withDeadline } from '../calls/waits.js';

export function asDelta(value: unknown): bigint {
  const isNumeral = typeof value === 'string' && /^[+-]?\d+$/.test(value);
  const delta = isNumeral || Number.isSafeInteger(value) ? BigInt(String(value)) : value;
  if (typeof delta === 'bigint' && isInt64(delta)) return delta;
  return rejectArgument('delta', 'a safe integer or a bigint of 64 bits', value);
}

export async function increment(
  caller: Caller,
  request: { readonly key: string; readonly delta: bigint },
  options: RequestOptions,
): Promise<bigint> {
  const startUs = caller.connection.host.clock.monotonicUs();
  try {
    return (await caller.unary(counterMethods.increment, request, options)).value;
  } catch (error) {
    if (!isUnsupported(error)) throw error;
  }
  const { timeoutMs } = caller.optionsOf(options, true);
  const rest = remaining(caller, { ...options, timeoutMs }, startUs);
  return withDeadline(caller, rest, undefined, (limits) =>
    caller.order.run(`increment ${request.key}`, limits.signal, (timed) =>
      swap(caller, request.key, request.delta, limits, timed),
    ),
  );
}

/** The JSON gateway reports an unknown route as NotFound. */
function isUnsupported(error: unknown): boolean {
  if (!(error instanceof EtcdError)) return false;
  const { code, message } = error;
  return code === Code.unimplemented || (code === Code.notFound && message === 'Not Found');
}

async function swap(
  caller: Caller,
  key: string,
  delta: bigint,
  limits: RequestOptions,
  timed: Timed,
): Promise<bigint> {
  for (let conflicts = 0; ; conflicts++) {
    const { kvs } = await timed(caller.unary(kvMethods.range, newRangeRequest({ key }), limits));
    const stored = kvs.at(0);
    const value = addToCounter(parseCounter(stored?.value), delta);
    if (isEtcdError(value)) throw new EtcdError(value);
    const request = counterSwap(key, stored?.modRevision ?? 0, value);
    if ((await timed(caller.unary(kvMethods.txn, request, limits))).succeeded) return value;
    const longestMs = Math.min(CLIENT_STM_PAUSE_MS * 2 ** conflicts, CLIENT_STM_PAUSE_MS_MAX);
    await sleep(caller, caller.connection.host.random.below(longestMs + 1), limits.signal);
  }
}
