// The kinds of number and identity that cross rooms, each with its own name.
//
// "You count with numbers, you compare identities." Counters are `number`s below 2^53 (checked
// at the decoders; 2^53 revisions at a million a second last 285 years). Identities use all 64
// bits and are `bigint`s: compared, put into maps, printed, never added.
//
// The tags are optional properties that no value ever has: a plain number may be used where a
// Revision is wanted, but a Revision is not accepted where an Index is.

declare const unit: unique symbol;
type Counter<Name extends string> = number & { readonly [unit]?: Name };
type Identity<Name extends string> = bigint & { readonly [unit]?: Name };

/** Position in the raft log, from 1. */
export type Index = Counter<'Index'>;
/** Raft term, from 1 once an election was held. */
export type Term = Counter<'Term'>;
/** Main revision of the store: 1 when empty, +1 per writing transaction. */
export type Revision = Counter<'Revision'>;

/** Unsigned 64 bits; 0n is "nobody". */
export type MemberId = Identity<'MemberId'>;
/** Unsigned 64 bits. */
export type ClusterId = Identity<'ClusterId'>;
/** Signed 64 bits; 0n is "no lease". */
export type LeaseId = Identity<'LeaseId'>;

/** The first integer that a JavaScript number does not hold exactly, and no counter may reach. */
export const COUNTER_END = 2 ** 53;

/** Identities in the way etcd prints them: lower-case hex, not padded. */
export function hex(identity: bigint): string {
  return BigInt.asUintN(64, identity).toString(16);
}
