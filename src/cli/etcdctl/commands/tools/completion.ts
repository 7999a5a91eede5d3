// `completion`, and `__complete`, which its scripts ask.

import { completionLines, completionScript } from '../../../command/completion.js';
import type { Invocation } from '../../invocation.js';

export async function completion(call: Invocation): Promise<void> {
  call.say(completionScript(call.root.name, call.operands[0] ?? ''));
}

export async function complete(call: Invocation): Promise<void> {
  for (const line of completionLines(call.root, call.operands)) call.say(line);
}
