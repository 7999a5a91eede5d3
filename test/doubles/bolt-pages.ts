// Builds bbolt pages by hand, so that a test of salvage chooses the tree and its damage.

import { latin1, u64BigEndian } from '../../src/base/bytes.js';
import { PageSource } from '../../src/restore/salvage/page-source.js';
import { FLAG_BRANCH } from '../../src/storage/bolt/page.js';
import { encodeKeyValue, newKeyValue } from '../../src/wire/gen/mvccpb.js';
import { PAGE } from './salvage-world.js';

const FLAG_LEAF = 2;
const bytesOf = (value) => Buffer.from(value, 'latin1');

/** An element is `[key, value, flags]`, and in a branch `[key, child]`. */
export function nodeOf(page, elements) {
  const isBranch = typeof elements[0]?.[1] === 'number';
  const head = Buffer.alloc(16 + 16 * elements.length);
  head.writeUInt32LE(page, 0);
  head.writeUInt16LE(isBranch ? FLAG_BRANCH : FLAG_LEAF, 8);
  head.writeUInt16LE(elements.length, 10);
  let bytes = head;
  for (const [i, [key, value, flags = 0]] of elements.entries()) {
    const distance = bytes.length - 16 * (i + 1);
    const fields = isBranch
      ? [distance, key.length, value]
      : [flags, distance, key.length, value.length];
    for (const [j, field] of fields.entries()) bytes.writeUInt32LE(field, 16 * (i + 1) + 4 * j);
    bytes = Buffer.concat([bytes, bytesOf(key), bytesOf(isBranch ? '' : value)]);
  }
  bytes.writeUInt32LE(Math.ceil(bytes.length / PAGE) - 1, 12);
  return bytes;
}

/** `content` is the root page, or the elements of an inline bucket. */
export function bucketOf(name, content) {
  const header = Buffer.alloc(16);
  if (typeof content === 'number') header.writeUInt32LE(content, 0);
  return [
    name,
    typeof content === 'number' ? header : Buffer.concat([header, nodeOf(0, content)]),
    1,
  ];
}

/** `pages` maps page numbers to elements. */
export function fileOf(pages, pagesCount = 16) {
  const bytes = Buffer.alloc(pagesCount * PAGE);
  for (const [page, elements] of Object.entries(pages))
    nodeOf(Number(page), elements).copy(bytes, page * PAGE);
  return bytes;
}

export function sourceOf(bytes, onRead = () => undefined) {
  const readAt = (target, at) => {
    onRead(at, target.length);
    return bytes.subarray(at).copy(target);
  };
  return new PageSource({ path: '/db', sizeBytes: () => bytes.length, readAt }, () => undefined);
}

/** A position is a number: 5.1 is the second change of revision 5. */
export function revisionKey(position) {
  const [main, sub = 0] = String(position).split('.').map(Number);
  return `${latin1(u64BigEndian(main))}_${latin1(u64BigEndian(sub))}`;
}

export function recordAt(position, value = '') {
  const main = Math.floor(position);
  const fields = { key: `k${position}`, createRevision: main, modRevision: main, version: 1 };
  return [revisionKey(position), encodeKeyValue(newKeyValue({ ...fields, value: bytesOf(value) }))];
}

export function checksumsOf(bytes) {
  const source = sourceOf(bytes);
  return Uint32Array.from(
    { length: source.pagesCount },
    (_, page) =>
      source.checksumsOf({ page, bytes: bytes.subarray(page * PAGE, (page + 1) * PAGE) })[0],
  );
}
