// `history`: finds the stored versions of a key, or of the keys under a prefix.

import { type ReadRange, scanKeys } from '../../../../transfer/key-scan.js';
import { badArguments } from '../../../command/failure.js';
import { prefixRange } from '../../../keys/key-range.js';
import { requireFormat } from '../../../keys/key-text.js';
import type { Invocation } from '../../invocation.js';
import { versionFormatter } from './version-text.js';
import { replayWatch } from './watch-replay.js';

/** Replays a watch, because reads cannot find deletions or the versions before them. */
export async function history(call: Invocation): Promise<void> {
  const [key, ...more] = call.byteOperands;
  if (key === undefined || more.length > 0) throw badArguments('history takes one argument, a key');
  await call.prepare(undefined);
  requireFormat(call.flags, ['simple', 'json', 'yaml']);
  const versionText = await versionFormatter(call);
  const client = await call.connect(undefined);
  const read: ReadRange = (request) => {
    call.out.flush();
    return client.rpc.kv.range(request, call.limit);
  };
  const isPrefix = call.flags.boolean('prefix');
  const range = isPrefix ? prefixRange(key) : { key, rangeEnd: '' };
  const { header, kvs } = await read({ ...range, keysOnly: true, limit: 1 });
  const end = (isPrefix ? undefined : kvs[0]?.modRevision) ?? header?.revision ?? 0;
  // A response has whole revisions, so a replay always stops between two.
  let replayed = 0;
  for (let start = 1; replayed < end; ) {
    const [known, base] = [replayed, start];
    start = await replayWatch(client, { ...range, startRevision: start }, end, (events) => {
      for (const kv of events.flatMap((event) => event.kv ?? [])) {
        // The read below has printed the puts of the compaction revision, but not its deletions.
        if (kv.modRevision > (kv.version === 0 ? known : Math.max(known, base)))
          call.out.line(versionText(kv));
        replayed = Math.max(replayed, kv.modRevision);
      }
      call.out.flush();
    });
    if (start === 0 && replayed === 0 && base === 1) {
      const hint = isPrefix ? '' : '; for the keys that start with it, add --prefix';
      call.warn(`the ${isPrefix ? 'prefix' : 'key'} has no history${hint}`);
    }
    if (start === 0) return;
    call.warn(`Warning: versions replaced or deleted before revision ${start} have been compacted`);
    const printed = Math.max(replayed, base);
    for await (const kv of scanKeys(read, { ...range, revision: start }))
      if (kv.modRevision > printed) call.out.line(versionText(kv));
    call.out.flush();
    if (start >= end && !isPrefix && kvs.length > 0) return;
  }
}
