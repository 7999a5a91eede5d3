// A new password on standard input, for --interactive=false. Go's etcdctl stores the first word of the
// first line, so a passphrase or a wrapped random string would become a much weaker password.

import { badArguments } from '../../../command/failure.js';
import type { Invocation } from '../../invocation.js';

/** The first line, without white space at its ends. */
export async function pipedPassword(call: Invocation): Promise<string> {
  const line = await call.surroundings.input.password();
  if (line.includes('\0') || line.includes('\ufffd'))
    throw badArguments('the password is not UTF-8; if it comes from a UTF-16 file, convert that');
  return line.trim();
}

/** Call after the login, whose password may be the next line. Scripts often send a password twice. */
export async function refuseFurtherLines(call: Invocation, password: string): Promise<void> {
  const lines = await call.surroundings.input.remainingLines();
  if (lines.some((line) => line !== password)) {
    throw badArguments(
      'the password on standard input has several lines, so it was not set; send only one line',
    );
  }
}
