// The cluster that a plan starts from.

import type { Capability } from './sites/site.js';

export const SIZE_MAX = 5;

/** Each option, and the capability that it needs. */
export const OPTIONS = {
  'wal-dir': undefined,
  'relative-path': undefined,
  /** The unit files lose the --initial-cluster… flags after the first start. */
  'no-initial-flags': undefined,
  /** One member bootstraps the cluster, and the others join. */
  grown: undefined,
  backup: undefined,
  /** Members that lag receive a snapshot. */
  'short-log': undefined,
  'service-user': 'users',
  'certs-dir': 'tls',
  'go-members': 'go',
  'previous-members': 'previous',
} as const satisfies Record<string, Capability | undefined>;
export type Option = keyof typeof OPTIONS;

export interface Setting {
  readonly size: number;
  readonly options: readonly Option[];
}
