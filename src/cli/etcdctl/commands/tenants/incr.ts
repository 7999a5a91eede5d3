// `incr`: adds to a counter and prints the new value.

import { fromLatin1, utf8 } from '../../../../base/bytes.js';
import { parseCounter } from '../../../../base/counter-value.js';
import { isEtcdError } from '../../../../base/errors.js';
import { badArguments } from '../../../command/failure.js';
import { quote } from '../../../command/go-text.js';
import type { Invocation } from '../../invocation.js';

export async function incr(call: Invocation): Promise<void> {
  const [key, text = '1', ...more] = call.operands;
  if (key === undefined || more.length > 0) {
    throw badArguments('incr command needs a key and an optional delta as its arguments');
  }
  const delta = parseCounter(utf8(text));
  if (isEtcdError(delta))
    throw badArguments(`delta ${quote(text)} is not a decimal 64-bit integer`);
  const client = await call.connect('increment');
  const value = await client.kv.increment(fromLatin1(call.byteOperands[0]), delta, call.limit);
  call.print('increment', { response: { header: undefined, value } });
}
