// `lease`: grants, ends, shows and renews leases.

import { EtcdError } from '../../../../client/client.js';
import { badArguments, ExitCode, Failure, onlyOperand } from '../../../command/failure.js';
import { secondsText } from '../../../command/flag-set.js';
import { explain } from '../../explain.js';
import { parseInteger } from '../../../command/go-text.js';
import type { Invocation } from '../../invocation.js';
import { leaseId } from '../../../printers/printer-simple.js';

const TIMER_MS_MAX = 2 ** 31 - 1;

export async function grant(call: Invocation): Promise<void> {
  const operand = onlyOperand(call, 'lease grant command needs TTL argument');
  const ttl = parseInteger(secondsText(operand), { base: 10 });
  if (typeof ttl === 'string') {
    throw badArguments(`bad TTL (${ttl}); use seconds, or a duration such as 90s, 5m or 24h`);
  }
  const client = await call.connect('leaseGrant');
  const response = await called('failed to grant lease', ExitCode.error, () =>
    client.rpc.lease.leaseGrant({ ttl: Number(ttl) }, call.limit),
  );
  call.print('leaseGrant', { response });
}

export async function revoke(call: Invocation): Promise<void> {
  const id = leaseOperand(call, 'lease revoke command needs 1 argument');
  const client = await call.connect('leaseRevoke');
  const response = await called('failed to revoke lease', ExitCode.error, () =>
    client.rpc.lease.leaseRevoke({ id }, call.limit),
  );
  call.print('leaseRevoke', { id, response });
}

export async function timeToLive(call: Invocation): Promise<void> {
  const id = leaseOperand(call, 'lease timetolive command needs lease ID as argument');
  const withKeys = call.flags.boolean('keys');
  const client = await call.connect('leaseTimeToLive');
  const responded = call.hints.awaitResponse(client);
  const response = await called('', ExitCode.badConnection, () =>
    client.rpc.lease.leaseTimeToLive({ id, keys: withKeys }, call.givenLimit),
  );
  responded();
  call.print('leaseTimeToLive', { response, withKeys });
}

export async function list(call: Invocation): Promise<void> {
  const client = await call.connect('leaseList');
  const response = await called('', ExitCode.badConnection, () =>
    client.rpc.lease.leaseLeases({}, call.givenLimit),
  );
  call.print('leaseList', { response });
}

/** With --once a single renewal; else until the lease ends or the program does. */
export async function keepAlive(call: Invocation): Promise<void> {
  const id = leaseOperand(call, 'lease keep-alive command needs lease ID as argument');
  const client = await call.connect('leaseKeepAlive');
  const isOnce = call.flags.boolean('once');
  await called('', ExitCode.badConnection, async () => {
    const responses = client.keepAliveResponses(id);
    const responded = call.hints.awaitResponse(client);
    const timeoutMs = Math.min(call.givenLimit.timeoutMs, TIMER_MS_MAX);
    if (isOnce) setTimeout(() => void responses.return?.(), timeoutMs).unref();
    try {
      for await (const response of responses) {
        responded();
        call.print('leaseKeepAlive', { response });
        if (isOnce) return;
      }
      if (isOnce) throw new Failure(ExitCode.badConnection, 'context deadline exceeded');
    } catch (error) {
      if (isOnce || !(error instanceof EtcdError) || error.reason !== 'leaseNotFound') throw error;
    }
  });
  if (!isOnce && call.format === 'simple') call.say(`lease ${leaseId(id)} expired or revoked.`);
}

function leaseOperand(call: Invocation, complaint: string): bigint {
  const id = parseInteger(onlyOperand(call, complaint), { base: 16 });
  if (typeof id !== 'string') return id;
  const hint =
    call.operands[0] === ''
      ? '\nHint: the lease ID is empty; "etcdctl lease list" prints the IDs'
      : '';
  throw badArguments(`bad lease ID arg (${id}), expecting ID in Hex${hint}`);
}

/** These commands have exit codes and words of their own for what the server refuses. */
async function called<T>(prefix: string, exitCode: number, run: () => Promise<T>): Promise<T> {
  try {
    return await run();
  } catch (error) {
    if (!(error instanceof EtcdError)) throw error;
    const words = explain(error);
    throw new Failure(exitCode, prefix === '' ? words : `${prefix} (${words})`);
  }
}
