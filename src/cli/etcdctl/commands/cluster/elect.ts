// `elect`: leads until a signal comes, or tells who does.

import type { Client } from '../../../../client/client.js';
import { badArguments, ExitCode, Failure } from '../../../command/failure.js';
import { type Invocation, UNLIMITED } from '../../invocation.js';
import { aborted, untilSignal } from '../../../command/signals.js';
import { requeue } from './requeue.js';

export async function elect(call: Invocation): Promise<void> {
  const [name, proposal, ...more] = call.operands;
  if (name === undefined || more.length > 0) {
    throw badArguments('elect takes one election name argument and an optional proposal argument');
  }
  const isListening = call.flags.boolean('listen');
  if (proposal === undefined && !isListening) {
    throw badArguments('no proposal argument but -l not set');
  }
  if (proposal !== undefined && isListening) {
    throw badArguments('proposal given but -l is set');
  }
  const client = await call.connect('get');
  if (proposal === undefined) await listen(call, client, name);
  else await campaign(call, client, { name, proposal });
}

async function listen(call: Invocation, client: Client, name: string): Promise<void> {
  const asked = untilSignal();
  const leaders = client.election(name).observeResponses();
  asked.addEventListener('abort', () => void leaders.return?.(), { once: true });
  const responded = call.hints.awaitResponse(client);
  for await (const response of leaders) {
    responded();
    call.print('get', { response, valuesOnly: false });
  }
  if (!asked.aborted) throw new Failure(ExitCode.error, 'elect: observer lost');
}

async function campaign(
  call: Invocation,
  client: Client,
  { name, proposal }: { readonly name: string; readonly proposal: string },
): Promise<void> {
  const asked = untilSignal();
  const waiting = { ...UNLIMITED, signal: asked };
  const { session, leadership } = await requeue(asked, async () => {
    const session = await client.openSession(waiting);
    try {
      const leadership = await client.election(name).campaign(session, proposal, { signal: asked });
      return { session, leadership };
    } catch (error) {
      await session.close().catch(() => undefined);
      throw error;
    }
  });
  try {
    const response = await client.rpc.kv.range({ key: leadership.key }, waiting);
    call.print('get', { response, valuesOnly: false });
    await aborted(asked, leadership.signal);
    if (!asked.aborted) throw new Failure(ExitCode.error, 'elect: session expired');
    await leadership.resign();
  } finally {
    await session.close().catch(() => undefined);
  }
}
