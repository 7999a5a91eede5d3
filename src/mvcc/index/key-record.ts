// The record of one key: 56 bytes in a slab, shared by the key index, its hash and its tree.
//
//   double 0   main revision of the newest change
//   double 1   create revision of the newest generation (0 if compaction took the knowledge)
//   double 2   version of the newest change (a tombstone counts: etcd's `ver`)
//   word   6   sub revision of the newest change * 2, + 1 if it is a tombstone
//   word   7   hash of the key
//   word   8   next record of the hash chain
//   word   9   place of the key's bytes (key-bytes.ts)
//   word  10   length of the key; 0 marks a free record
//   word  11   newest chunk of older changes (key-history.ts), 0 if there are none
//   word  12   entries in those chunks
//   word  13   leaf of the tree that names the record

export const KEY_RECORD_BYTES = 56;

// Doubles.
export const KEY_MAIN = 0;
export const KEY_CREATED = 1;
export const KEY_VERSION = 2;
// Words.
export const KEY_SUB = 6;
export const KEY_HASH = 7;
export const KEY_CHAIN = 8;
export const KEY_PLACE = 9;
export const KEY_LENGTH = 10;
export const KEY_HISTORY = 11;
export const KEY_ENTRIES = 12;
export const KEY_LEAF = 13;
