// `version`, `help` and `completion`: what the program says about itself.

import { SERVER_VERSION, versionText } from '../../base/version.js';
import { completionLines, completionScript } from '../command/completion.js';
import { printHelp } from '../command/help-text.js';
import type { Call } from './call.js';

export async function version({ out }: Call): Promise<void> {
  const { major, minor } = SERVER_VERSION;
  out.line(`etcdutl version: ${versionText(SERVER_VERSION)}`);
  out.line(`API version: ${major}.${minor}`);
}

export async function help(call: Call): Promise<void> {
  printHelp(call.root, call.operands, call);
}

export async function completion({ out, operands, root }: Call): Promise<void> {
  out.line(completionScript(root.name, operands[0] ?? ''));
}

export async function complete({ out, operands, root }: Call): Promise<void> {
  for (const line of completionLines(root, operands)) out.line(line);
}
