// The options of TLS between members, `--peer-…`: what they come to, and what is wrong or of no use.
// Source: etcd server/embed/{etcd,config}.go.

import type { Logger } from '../base/log.js';
import type { PeerTlsOptions } from './listen-options.js';
import { hostAndPort, secureUrl } from './listen-addresses.js';
import type { OptionReader } from './option-reader.js';
import { hasFiles, namesIn, sideTls } from './tls-settings.js';

/** With a certificate of its own making a member verifies nobody, and is verified by nobody. */
const USELESS_WITH_AUTO_TLS = [
  'peer-client-cert-file',
  'peer-client-key-file',
  'peer-trusted-ca-file',
  'peer-crl-file',
  'peer-client-cert-auth',
  'peer-cert-allowed-cn',
  'peer-cert-allowed-hostname',
] as const;

export function peerTlsComplaint(read: OptionReader, log: Logger): string | undefined {
  const isGiven = hasFiles(read, 'peer-');
  const makesOwn = read.boolean('peer-auto-tls');
  if (isGiven && makesOwn) log.warn('ignoring peer auto TLS since certs given');
  const urls = read.urls('listen-peer-urls');
  const secure = secureUrl(urls);
  if (secure !== undefined && !isGiven && !makesOwn) {
    return `cannot listen on TLS for ${hostAndPort(secure)}: KeyFile and CertFile are not presented`;
  }
  if (!isGiven && makesOwn) warnOfUseless(read, log);
  for (const url of urls.filter((each) => each.startsWith('http:'))) {
    const fields = { 'peer-url': url };
    if (isGiven || makesOwn) {
      const words = 'scheme is HTTP while key and cert files are present';
      log.warn(`${words}; ignoring key and cert files`, fields);
    }
    if (read.boolean('peer-client-cert-auth')) {
      const words = 'scheme is HTTP while --peer-client-cert-auth is enabled';
      log.warn(`${words}; ignoring client cert auth for this URL`, fields);
    }
  }
  return undefined;
}

/** Go passes over them without a word. */
function warnOfUseless(read: OptionReader, log: Logger): void {
  const flags = USELESS_WITH_AUTO_TLS.filter((name) => !['', 'false'].includes(read.text(name)));
  if (flags.length === 0) return;
  log.warn('--peer-auto-tls disables peer certificate verification; these flags have no effect', {
    flags,
  });
}

/** There is always something to call others with: they may have certificates that anybody trusts. */
export function peerTls(read: OptionReader, dataDir: string): PeerTlsOptions {
  const urls = read.urls('listen-peer-urls');
  const folder = `${dataDir}/fixtures/peer`;
  const side = sideTls(read, { prefix: 'peer-', revoked: 'peer-crl-file', urls, folder });
  const isVerified = side.selfSigned === undefined;
  return {
    ...side,
    allowedCommonNames: isVerified ? namesIn(read, 'peer-cert-allowed-cn') : [],
    allowedHostnames: isVerified ? namesIn(read, 'peer-cert-allowed-hostname') : [],
    checksAddress: !read.boolean('peer-skip-client-san-verification'),
  };
}
