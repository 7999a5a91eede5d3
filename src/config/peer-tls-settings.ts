// The options of TLS between members, `--peer-…`: what they come to, and what is wrong or of no use.
// Source: etcd server/embed/{etcd,config}.go.

import type { Logger } from '../base/log.js';
import type { PeerTlsOptions } from './listen-options.js';
import { hostAndPort, secureUrl } from './listen-addresses.js';
import type { OptionReader } from './option-reader.js';
import { hasFiles, namesIn, sideTls } from './tls-settings.js';

export function peerTlsComplaint(read: OptionReader, log: Logger): string | undefined {
  const isGiven = hasFiles(read, 'peer-');
  const makesOwn = read.boolean('peer-auto-tls');
  if (isGiven && makesOwn) log.warn('ignoring peer auto TLS since certs given');
  const urls = read.urls('listen-peer-urls');
  const secure = secureUrl(urls);
  if (secure !== undefined && !isGiven && !makesOwn) {
    return `cannot listen on TLS for ${hostAndPort(secure)}: KeyFile and CertFile are not presented`;
  }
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

/** There is always something to call others with: they may have certificates that anybody trusts. */
export function peerTls(read: OptionReader, dataDir: string): PeerTlsOptions {
  const urls = read.urls('listen-peer-urls');
  const folder = `${dataDir}/fixtures/peer`;
  const side = sideTls(read, { prefix: 'peer-', revoked: 'peer-crl-file', urls, folder });
  return {
    ...side,
    allowedCommonNames: namesIn(read, 'peer-cert-allowed-cn'),
    allowedHostnames: namesIn(read, 'peer-cert-allowed-hostname'),
    checksAddress: !read.boolean('peer-skip-client-san-verification'),
  };
}
