// `completion`, and `__complete`, which its scripts ask.

import { completionLines, completionScript } from '../../command/completion.js';
import { ROOT } from './commands.js';
import type { Invocation } from '../invocation.js';

export async function completion(call: Invocation): Promise<void> {
  call.say(completionScript(ROOT.name, call.operands[0] ?? ''));
}

export async function complete(call: Invocation): Promise<void> {
  for (const line of completionLines(ROOT, call.operands)) call.say(line);
}
