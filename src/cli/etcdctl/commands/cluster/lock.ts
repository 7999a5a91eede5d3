// `lock`: holds a lock until a signal comes, or while a program runs.
//
// The lease behind it lives as long as we do, and is given back at the end: the next one waits for
// nothing. A program is not told of signals that we get; it runs to its end under the lock. If the
// lock is lost, the program is terminated.

import { CLIENT_CLEANUP_WAIT_MS } from '../../../../base/limits.js';
import type { Lock } from '../../../../client/recipes/lock.js';
import { badArguments, ExitCode, Failure } from '../../../command/failure.js';
import { type Invocation, UNLIMITED } from '../../invocation.js';
import { runProgram } from '../program.js';
import { aborted, untilSignal } from '../../../command/signals.js';
import { requeue } from './requeue.js';

/** What etcd takes where --ttl says nothing sensible. */
const TTL_SECONDS = 60;

export async function lock(call: Invocation): Promise<void> {
  const [name, ...program] = call.operands;
  if (name === undefined) {
    throw badArguments('lock takes a lock name argument and an optional command to execute');
  }
  const client = await call.connect('get');
  const asked = untilSignal();
  const ttl = call.flags.integer('ttl');
  const waiting = { ...UNLIMITED, signal: asked };
  const options = { ...waiting, ttlSeconds: ttl > 0 ? ttl : TTL_SECONDS };
  const held = await requeue(asked, () => client.lock(name, options));
  if (program.length > 0) {
    await runUnder(call, held, program);
    return;
  }
  const response = await client.rpc.kv.range({ key: held.key }, waiting).catch(async (error) => {
    await held.unlock({ timeoutMs: CLIENT_CLEANUP_WAIT_MS }).catch(() => undefined);
    throw error;
  });
  if (response.kvs.length === 0) throw new Failure(ExitCode.error, 'lock lost on init');
  call.print('get', { response, valuesOnly: false });
  await aborted(asked, held.signal);
  if (!asked.aborted) throw new Failure(ExitCode.error, 'session expired');
  await held.unlock();
}

async function runUnder(call: Invocation, held: Lock, program: readonly string[]): Promise<void> {
  const environment = {
    ...call.surroundings.environment,
    ETCD_LOCK_KEY: Buffer.from(held.key, 'latin1').toString('utf8'),
    ETCD_LOCK_REV: String(held.heldFrom),
  };
  const { exitCode, complaint } = await runProgram(program, environment, held.signal);
  if (held.signal.aborted) {
    const { message } = held.signal.reason as Error;
    await held.unlock({ timeoutMs: CLIENT_CLEANUP_WAIT_MS }).catch(() => undefined);
    throw new Failure(ExitCode.error, `lock lost, so the command was terminated (${message})`);
  }
  await held.unlock();
  if (exitCode !== 0) throw new Failure(exitCode, complaint);
}
