// `ls`: prints keys as one level of a directory tree.

import { fromLatin1 } from '../../base/bytes.js';
import { printableJson } from '../../base/unprintable.js';
import { bytesField } from '../../client/admin/export-lines.js';
import { prefixEnd, prefixRange } from '../../client/calls/keys.js';
import type { ReadRange } from '../../transfer/key-scan.js';
import { badArguments } from '../command/failure.js';
import type { KeyCall } from './key-call.js';
import { textOf } from './key-text.js';

const PAGE_KEYS_MIN = 16;
const PAGE_KEYS_MAX = 8192;

export function listedPrefixOf([prefix = '', ...more]: readonly string[]): string {
  if (more.length > 0)
    throw badArguments('ls takes at most one argument, a directory or key prefix');
  return prefix;
}

export async function printListing(call: KeyCall, read: ReadRange, prefix: string): Promise<void> {
  const mayBeDirectory = prefix !== '' && !prefix.endsWith('/');
  if (mayBeDirectory && (await list(call, read, `${prefix}/`))) return;
  await list(call, read, prefix);
}

/** Returns whether there was an entry. A page that ends in a subtree continues after that subtree. */
async function list(call: KeyCall, read: ReadRange, prefix: string): Promise<boolean> {
  const isRecursive = call.flags.boolean('recursive');
  const request = {
    ...prefixRange(prefix),
    revision: call.flags.integer('rev'),
    keysOnly: true,
    limit: PAGE_KEYS_MIN,
  };
  let last: string | undefined;
  for (;;) {
    const { kvs, more, header } = await read(request);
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
        call.flags.text('write-out') === 'json'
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
