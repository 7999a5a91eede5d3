// The errors that end a transfer with a message for the operator.

import { fromLatin1 } from '../base/bytes.js';
import { quoteBytes } from '../base/quote.js';

const QUOTED_BYTES_MAX = 200;

export class TransferError extends Error {}

/** The arguments contradict each other or the clusters, and no flag overrides that. */
export class InvalidTransfer extends TransferError {}

/** What a pass of a migration has inspected is outdated. The next pass inspects again. */
export class Outdated extends Error {}

/** Another client has written a key of a transaction, which therefore wrote nothing. */
export class Collision extends Outdated {}

export function quoteKey(key: string): string {
  return quoteBytes(fromLatin1(key.slice(0, QUOTED_BYTES_MAX)));
}
