// `unlock`: deletes the key of a lock's holder. Its lease stays, because other keys may use it.

import { fromLatin1 } from '../../../../base/bytes.js';
import {
  SortOrder,
  SortTarget,
  CompareTarget,
  newCompare,
  newDeleteRangeRequest,
  newRequestOp,
} from '../../../../wire/gen/etcdserverpb.js';
import type { KeyValue } from '../../../../wire/gen/mvccpb.js';
import { badArguments, ExitCode, Failure } from '../../../command/failure.js';
import { plainOrQuoted, quoteBytes } from '../../../command/go-text.js';
import type { Invocation } from '../../invocation.js';
import { prefixRange } from '../../../keys/key-range.js';

function isLockKey({ key, lease }: KeyValue): boolean {
  return lease !== 0n && key.endsWith(`/${lease.toString(16)}`);
}

export async function unlock(call: Invocation): Promise<void> {
  const [name, ...more] = call.byteOperands;
  if (!name || more.length > 0) throw badArguments('unlock takes one argument, a lock name');
  const { kv } = (await call.connect(undefined)).rpc;
  const oldest = { sortTarget: SortTarget.create, sortOrder: SortOrder.ascend, limit: 1 };
  let holder = (await kv.range({ ...prefixRange(`${name}/`), ...oldest }, call.limit)).kvs.at(0);
  // The argument may be the key that `lock` printed.
  if (/\/[0-9a-f]+$/.test(name)) holder ??= (await kv.range({ key: name }, call.limit)).kvs.at(0);
  const failure = (reason: string): Failure =>
    new Failure(ExitCode.error, `lock ${quoteBytes(fromLatin1(name))} ${reason}`);
  if (holder === undefined) throw failure('is not held');
  const { key, createRevision } = holder;
  if (!isLockKey(holder))
    throw failure(`is not held: ${quoteBytes(fromLatin1(key))} is not a lock key and was kept`);
  const compare = [newCompare({ key, target: CompareTarget.create, createRevision })];
  const success = [newRequestOp({ requestDeleteRange: newDeleteRangeRequest({ key }) })];
  const { succeeded } = await kv.txn({ compare, success }, call.limit);
  if (!succeeded) throw failure('was released by its holder in the meantime');
  call.out.line(plainOrQuoted(fromLatin1(key)));
}
