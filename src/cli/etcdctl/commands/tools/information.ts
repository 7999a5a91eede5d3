// `version`, `options` and `help`: what the program says about itself.

import { SERVER_VERSION, versionText } from '../../../../base/version.js';
import { flagLines, printHelp } from '../../../command/help-text.js';
import type { Invocation } from '../../invocation.js';

export async function version(call: Invocation): Promise<void> {
  const { major, minor } = SERVER_VERSION;
  call.say(`etcdctl version: ${versionText(SERVER_VERSION)}`);
  call.say(`API version: ${major}.${minor}`);
}

export async function options(call: Invocation): Promise<void> {
  const lines = flagLines(call.globalFlags);
  call.say(`The following options can be passed to any command:\n\n${lines}`);
}

export async function help(call: Invocation): Promise<void> {
  printHelp(call.root, call.operands, call);
}
