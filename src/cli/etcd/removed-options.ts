// Options that etcd had once: what to say instead. etcd only says that it does not know them, which
// is what people search for; the explanation follows in a line of its own. It is the same for a
// flag, a variable (ETCD_…) and a key of the configuration file.

import { OPTIONS } from '../../config/options.js';

const SECOND_PROXY = 'the v2 proxy has been removed; connect clients directly to the members';

const REMOVED: Readonly<Record<string, string>> = {
  'discovery-proxy': 'the --discovery URL must be reachable without an HTTP proxy',
  'experimental-enable-v2v3': 'use --enable-v2 instead',
  proxy: SECOND_PROXY,
  'ca-file': 'use --trusted-ca-file and --client-cert-auth instead',
  'peer-ca-file': 'use --peer-trusted-ca-file and --peer-client-cert-auth instead',
  config: 'use --config-file instead',
  debug: 'use --log-level=debug instead',
  'log-output': 'use --log-outputs instead',
  'log-package-levels': 'per-package log levels have been removed; use --log-level',
};

/** Experimental flags that became feature gates; the others lost the word and kept their name. */
const GATES: Readonly<Record<string, string>> = {
  'initial-corrupt-check': 'InitialCorruptCheck',
  'compact-hash-check-enabled': 'CompactHashCheck',
  'txn-mode-write-with-shared-buffer': 'TxnModeWriteWithSharedBuffer',
  'stop-grpc-service-on-defrag': 'StopGRPCServiceOnDefrag',
  'enable-lease-checkpoint': 'LeaseCheckpoint',
  'enable-lease-checkpoint-persist': 'LeaseCheckpointPersist',
  'set-member-localaddr': 'SetMemberLocalAddr',
};

const EXPERIMENTAL = 'experimental-';

/** undefined: there was never such an option. */
export function explainRemoved(name: string): string | undefined {
  if (Object.hasOwn(REMOVED, name)) return REMOVED[name];
  if (name.startsWith('proxy-')) return SECOND_PROXY;
  if (!name.startsWith(EXPERIMENTAL)) return undefined;
  const settled = name.slice(EXPERIMENTAL.length);
  if (Object.hasOwn(GATES, settled)) return `use --feature-gates=${GATES[settled]}=true instead`;
  const isOption = OPTIONS.some((row) => row.name === settled);
  return isOption ? `use --${settled} instead` : undefined;
}
