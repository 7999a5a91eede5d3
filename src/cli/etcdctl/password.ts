// Passwords that are typed: on a terminal without an echo, else a line of the standard input.

import type { CommandContext } from './command-context.js';

/** An input that ends counts as an empty password. */
export async function askPassword(call: CommandContext, prompt: string): Promise<string> {
  const { surroundings } = call;
  const { stdin, stdout } = process;
  // A terminal must show the prompt also with `2>/dev/null`, and a script must not read it as a result.
  const screen = stdout.isTTY ? call.out : call.errors;
  const show = (text: string): void => {
    screen.write(text);
    screen.flush();
  };
  const isTerminal = stdin.isTTY === true;
  if (!isTerminal) {
    show(prompt);
    const line = await surroundings.input.password();
    show('\n');
    return line.replace(/\r$/, '');
  }
  stdin.setRawMode(true);
  show(prompt);
  try {
    return await typedLine(surroundings.input);
  } finally {
    stdin.setRawMode(false);
    show('\n');
  }
}

const ENTER = 13;
const NEWLINE = 10;
const BACKSPACES = [8, 127];
const INTERRUPT = 3;
const END_OF_INPUT = 4;
const ERASE_LINE = 21;

/** Raw mode brings every key, so the few that edit a line are ours to follow. */
async function typedLine(input: { byte(): Promise<number | undefined> }): Promise<string> {
  const typed: number[] = [];
  for (;;) {
    const byte = await input.byte();
    if (byte === undefined || byte === ENTER || byte === NEWLINE || byte === END_OF_INPUT) {
      return Buffer.from(typed).toString('utf8');
    }
    if (byte === INTERRUPT) process.kill(process.pid, 'SIGINT');
    else if (byte === ERASE_LINE) typed.length = 0;
    else if (!BACKSPACES.includes(byte)) typed.push(byte);
    else while (typed.length > 0 && ((typed.pop() ?? 0) & 0xc0) === 0x80);
  }
}
