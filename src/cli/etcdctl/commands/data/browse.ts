// `ls` and `history`: keys as a directory tree, and the stored versions of one key.

import { fromLatin1 } from '../../../../base/bytes.js';
import { printableJson } from '../../../../base/unprintable.js';
import type { Client } from '../../../../client/client.js';
import { prefixEnd } from '../../../../client/calls/keys.js';
import { type ReadRange, scanKeys } from '../../../../transfer/key-scan.js';
import type { KeyValue } from '../../../../wire/gen/mvccpb.js';
import { badArguments } from '../../../command/failure.js';
import type { Invocation } from '../../invocation.js';
import { type KeyRange, prefixRange } from '../../key-range.js';
import { bytesField } from '../../transfer/export-format.js';
import { requireTextOrJson, textOf } from '../text-output.js';

const PAGE_KEYS_MIN = 16;
const PAGE_KEYS_MAX = 8192;
const PROGRESS_EACH_MS = 100;

export async function ls(call: Invocation): Promise<void> {
  const [prefix = '', ...more] = call.byteOperands;
  if (more.length > 0)
    throw badArguments('ls takes at most one argument, a directory or key prefix');
  await requireTextOrJson(call);
  const client = await call.connect(undefined);
  const mayBeDirectory = prefix !== '' && !prefix.endsWith('/');
  if (mayBeDirectory && (await list(call, client, `${prefix}/`))) return;
  await list(call, client, prefix);
}

/** Returns whether there was an entry. A page that ends in a subtree continues after that subtree. */
async function list(call: Invocation, client: Client, prefix: string): Promise<boolean> {
  const isRecursive = call.flags.boolean('recursive');
  const request = {
    ...prefixRange(prefix),
    revision: call.flags.integer('rev'),
    keysOnly: true,
    limit: PAGE_KEYS_MIN,
  };
  let last: string | undefined;
  for (;;) {
    const { kvs, more, header } = await client.rpc.kv.range(request, call.limit);
    let entries = 0;
    for (const { key } of kvs) {
      const slash = isRecursive ? -1 : key.indexOf('/', Math.max(1, prefix.length));
      const directory = slash >= 0;
      const name = directory ? key.slice(0, slash + 1) : key;
      if (name === last) continue;
      last = name;
      entries++;
      request.key = directory ? prefixEnd(name) : `${key}\0`;
      const bytes = fromLatin1(name);
      call.out.line(
        call.format === 'json'
          ? printableJson({ ...bytesField('key', bytes), directory })
          : textOf(call, bytes),
      );
    }
    call.out.flush();
    if (!more) return last !== undefined;
    request.revision ||= header?.revision ?? 0;
    request.limit = Math.min(PAGE_KEYS_MAX, PAGE_KEYS_MIN * entries);
  }
}

/** Replays a watch, because reads cannot find deletions or the versions before them. */
export async function history(call: Invocation): Promise<void> {
  const [key, ...more] = call.byteOperands;
  if (key === undefined || more.length > 0) throw badArguments('history takes one argument, a key');
  await requireTextOrJson(call);
  const client = await call.connect(undefined);
  const read: ReadRange = (request) => client.rpc.kv.range(request, call.limit);
  const isPrefix = call.flags.boolean('prefix');
  const range = isPrefix ? prefixRange(key) : { key, rangeEnd: '' };
  const { header, kvs } = await read({ ...range, keysOnly: true, limit: 1 });
  const end = (isPrefix ? undefined : kvs[0]?.modRevision) ?? header?.revision ?? 0;
  // A response has whole revisions, so a replay always stops between two.
  let replayed = 0;
  for (let start = 1; replayed < end; ) {
    const [known, base] = [replayed, start];
    start = await replay(client, { ...range, start, end }, (kv) => {
      // The read below has printed the puts of the compaction revision, but not its deletions.
      if (kv.modRevision > (kv.version === 0 ? known : Math.max(known, base)))
        call.say(versionLine(call, kv));
      replayed = Math.max(replayed, kv.modRevision);
    });
    if (start === 0 && replayed === 0 && base === 1) {
      const hint = isPrefix ? '' : '; for the keys that start with it, add --prefix';
      call.warn(`the ${isPrefix ? 'prefix' : 'key'} has no history${hint}`);
    }
    if (start === 0) return;
    call.warn(`Warning: versions replaced or deleted before revision ${start} have been compacted`);
    const printed = Math.max(replayed, base);
    for await (const kv of scanKeys(read, { ...range, revision: start }))
      if (kv.modRevision > printed) call.say(versionLine(call, kv));
    if (start >= end && !isPrefix && kvs.length > 0) return;
  }
}

/** Returns the compaction revision if `start` is before it, and otherwise 0. */
async function replay(
  client: Client,
  { start, end, ...range }: KeyRange & { start: number; end: number },
  print: (kv: KeyValue) => void,
): Promise<number> {
  const watch = client.watchResponses({ ...range, startRevision: start });
  // The server ignores progress requests until the watch has caught up.
  const timer = setInterval(() => watch.askProgress(), PROGRESS_EACH_MS);
  try {
    for await (const { events, header, compactRevision, canceled } of watch) {
      if (compactRevision > 0) return compactRevision;
      for (const { kv } of events) if (kv !== undefined) print(kv);
      if (!canceled && (events.at(-1)?.kv?.modRevision ?? header?.revision ?? 0) >= end) break;
    }
    return 0;
  } finally {
    clearInterval(timer);
  }
}

function versionLine(
  call: Invocation,
  { key, modRevision: revision, version, value }: KeyValue,
): string {
  const name = call.flags.boolean('prefix') ? fromLatin1(key) : undefined;
  if (call.format !== 'json') {
    const words = [...(name ? [name] : []), ...(version === 0 ? [] : [value])];
    const type = version === 0 ? 'DELETE' : 'PUT';
    return [`revision ${revision} ${type}`, ...words.map((word) => textOf(call, word))].join(' ');
  }
  const fields =
    version === 0 ? { type: 'DELETE' } : { type: 'PUT', version, ...bytesField('value', value) };
  return printableJson({ revision, ...(name && bytesField('key', name)), ...fields });
}
