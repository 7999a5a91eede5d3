// What the store needs of the rooms beside it, as small interfaces that the server joins.

import type { LeaseId } from '../base/units.js';

/** The lessor knows which leases exist. The key index knows their keys. */
export interface LeasePort {
  exists(id: LeaseId): boolean;
}
