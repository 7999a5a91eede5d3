// Options that etcd had once: what to say instead. etcd only says that it does not know them, which
// is what people search for; the explanation follows in a line of its own. It is the same for a
// flag, a variable (ETCD_…) and a key of the configuration file.

import { OPTIONS } from '../../config/options.js';

const DISCOVERY =
  'the discovery service of etcd 2 is gone: founders meet in another etcd cluster now ' +
  '(--discovery-token, --discovery-endpoints), or by DNS (--discovery-srv)';
const SECOND_API = 'the API of etcd 2 is gone: clients speak the third one';
const SECOND_PROXY = 'the proxy of etcd 2 is gone: clients speak to the members';

const REMOVED: Readonly<Record<string, string>> = {
  discovery: DISCOVERY,
  'discovery-proxy': DISCOVERY,
  'enable-v2': SECOND_API,
  'experimental-enable-v2v3': SECOND_API,
  proxy: SECOND_PROXY,
  'ca-file': 'it is --trusted-ca-file now, and --client-cert-auth',
  'peer-ca-file': 'it is --peer-trusted-ca-file now, and --peer-client-cert-auth',
  debug: 'it is --log-level=debug now',
  'log-output': 'it is --log-outputs now',
  'log-package-levels': 'all parts log at one level now, --log-level',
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
  if (Object.hasOwn(GATES, settled)) return `it is --feature-gates=${GATES[settled]}=true now`;
  const isOption = OPTIONS.some((row) => row.name === settled);
  return isOption ? `it is --${settled} now` : undefined;
}
