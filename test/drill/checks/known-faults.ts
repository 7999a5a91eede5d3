// Faults of the product that wait for a fix. A run that meets one ends there, and is counted in the
// report instead of failing. Delete a row with its fix; `--strict` ignores the table.

import type { Signature } from './exceptions.js';

export const KNOWN_FAULTS: readonly Signature[] = [];
