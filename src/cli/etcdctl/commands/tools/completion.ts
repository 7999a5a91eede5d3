// `completion`, and `__complete`, which its scripts ask.

import { findCommand, flagsOf } from '../../../command/command-line.js';
import { completionLines, completionScript } from '../../../command/completion.js';
import { FlagValues, parseFlags } from '../../../command/flag-set.js';
import { Output } from '../../../command/output.js';
import { Invocation } from '../../invocation.js';

/** A person is waiting at the prompt. */
const TIMEOUT_MS = 1000;
/** Shells insert a candidate as it is, so it must not contain their syntax or start like a flag. */
const PLAIN_WORD = /^[\w/.][\w/.@+,-]*$/;

export async function completion(call: Invocation): Promise<void> {
  call.say(completionScript(call.root.name, call.operands[0] ?? ''));
}

export async function complete(call: Invocation): Promise<void> {
  // A failure leaves the user without candidates. The command itself reports it.
  const names = await remoteNames(call).catch(() => []);
  const plain = names.filter((name) => PLAIN_WORD.test(name));
  for (const line of completionLines(call.root, call.operands, plain)) call.say(line);
}

/** Connects with the flags that are already on the line, and with the environment. */
async function remoteNames(call: Invocation): Promise<readonly string[]> {
  const typed = call.operands.at(-1) ?? '';
  const found = findCommand(call.root, call.operands.slice(0, -1));
  if (typeof found === 'string' || typed.startsWith('-')) return [];
  const rows = flagsOf(found.path);
  // This fails if the word is the value of a flag.
  const parsed = parseFlags(rows, found.args);
  if (typeof parsed === 'string') return [];
  const { sourceOf } = await import('./remote-names.js');
  const names = found.path.map(({ name }) => name);
  const source = sourceOf(names.slice(1).join(' '), parsed.operands.length);
  if (source === undefined) return [];
  const flags = new FlagValues(rows, parsed.given);
  const silent = { ...call.surroundings, errors: new Output(() => undefined) };
  const line = new Invocation({ ...call, names, flags }, silent);
  try {
    await line.prepare(undefined);
    const wouldPrompt = /^[^:]+$/.test(flags.text('user')) && flags.text('password') === '';
    if (wouldPrompt) return [];
    const limit = { timeoutMs: TIMEOUT_MS, signal: AbortSignal.timeout(TIMEOUT_MS) };
    return await source(await line.connect(undefined), typed, limit);
  } finally {
    line.close();
  }
}
