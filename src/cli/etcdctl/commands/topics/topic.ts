// `topic`: publish and subscribe.

import { fstatSync } from 'node:fs';
import { fromLatin1, utf8 } from '../../../../base/bytes.js';
import { Code } from '../../../../base/errors.js';
import { printableJson } from '../../../../base/unprintable.js';
import type { EtcdError, Topic } from '../../../../client/client.js';
import { badArguments, ExitCode, Failure } from '../../../command/failure.js';
import { quote } from '../../../command/go-text.js';
import type { Invocation } from '../../invocation.js';
import { bytesField } from '../../transfer/export-format.js';
import { requireTextOrJson, textOf } from '../text-output.js';

const POSITIVE = /^[1-9]\d{0,14}$/;

async function open(call: Invocation): Promise<Topic> {
  if (call.operands[0] === '') throw badArguments('the topic name is empty');
  await requireTextOrJson(call);
  return (await call.connect(undefined)).topic(call.operands[0]);
}

export async function publish(call: Invocation): Promise<void> {
  const [name, given, ...more] = call.byteOperands;
  if (name === undefined || more.length > 0)
    throw badArguments(
      'topic publish takes a topic, and one message as an argument or on standard input',
    );
  const value = given === undefined ? await call.surroundings.input.whole() : fromLatin1(given);
  const topic = await open(call);
  const sequence = await topic.publish(value, call.limit).catch((error: EtcdError) => {
    if (error.code === Code.deadlineExceeded || error.code === Code.unavailable)
      call.warn('Warning: the message may have been published; check with "etcdctl topic info"');
    throw error;
  });
  call.say(call.format === 'json' ? printableJson({ sequence }) : String(sequence));
}

export async function subscribe(call: Invocation): Promise<void> {
  const { flags } = call;
  const [name, start] = [flags.text('name'), flags.text('from')];
  if (start !== 'next' && start !== 'oldest' && !POSITIVE.test(start))
    throw badArguments(`--from ${quote(start)} is not next, oldest or a sequence number`);
  if (flags.isGiven('name') && name === '') throw badArguments('--name is empty');
  if (name !== '') refusePipe();
  const from = start === 'next' || start === 'oldest' ? start : Number(start);
  const topic = await open(call);
  let left = flags.integer('count');
  for await (const message of await topic.subscribe({
    ...call.limit,
    from,
    ...(name && { name }),
  })) {
    const { sequence, value } = message;
    call.say(
      call.format === 'json'
        ? printableJson({ sequence, ...bytesField('value', value) })
        : `${sequence} ${textOf(call, value)}`,
    );
    // A message counts as delivered once the file or the terminal has it.
    await new Promise((resolve) =>
      process.stdout.write('', (error) => error || resolve(undefined)),
    );
    await message.ack();
    if (--left === 0) return;
  }
}

/** A pipe or a socket accepts a message before its consumer reads it, and drops it if that exits. */
function refusePipe(): void {
  const output = fstatSync(process.stdout.fd);
  if (output.isFile() || output.isCharacterDevice()) return;
  throw badArguments(
    '--name cannot write to a pipe or a socket, because it would acknowledge messages that the consumer may never read; ' +
      'append the output to a file with >>, or omit --name and pass --from the sequence number after the last one that the consumer has handled',
  );
}

export async function unsubscribe(call: Invocation): Promise<void> {
  const [topic, name] = call.operands;
  if (name === '' || !(await (await open(call)).unsubscribe(name, call.limit)))
    throw new Failure(ExitCode.error, `topic ${quote(topic)} has no subscriber ${quote(name)}`);
  call.say('OK');
}

export async function retain(call: Invocation): Promise<void> {
  const [, count] = call.operands;
  if (!POSITIVE.test(count))
    throw badArguments(`${quote(count)} is not a positive number of messages`);
  await (await open(call)).retain(Number(count), call.limit);
  call.say('OK');
}

export async function info(call: Invocation): Promise<void> {
  const found = await (await open(call)).info(call.limit);
  if (call.format === 'json') return call.say(printableJson(found));
  const { first, last, retention, subscribers } = found;
  call.say(
    `${first > last ? 'no messages' : `messages ${first} to ${last}`}, retention ${retention}`,
  );
  for (const { name, acknowledged } of subscribers) {
    const lost = first - 1 - acknowledged;
    const state = `${last - acknowledged} behind${lost > 0 ? `, ${lost} of them deleted` : ''}`;
    call.say(`subscriber ${textOf(call, utf8(name))}: ${state}`);
  }
}
