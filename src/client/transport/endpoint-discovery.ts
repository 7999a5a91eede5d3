// Finds a cluster's client URLs in DNS SRV records or in its member list.

import { Code } from '../../base/errors.js';
import type { Host } from '../../host/host.js';
import type { Member } from '../../wire/gen/etcdserverpb.js';
import { EtcdError } from '../calls/etcd-error.js';

/** With `isSecure`, plaintext records are ignored: a forged response must not turn TLS off. */
export async function srvEndpoints(
  network: Host['network'],
  domain: string,
  suffix: string | undefined,
  isSecure: boolean,
): Promise<string[]> {
  const names: string[] = [];
  let cause: unknown;
  const lookUp = (service: string, scheme: string): Promise<string[]> =>
    new Promise((resolve) => {
      const name = `_${service}${suffix ? `-${suffix}` : ''}._tcp.${domain}`;
      names.push(name);
      network.resolve('srv', name, (error, targets) => {
        cause ??= error;
        resolve(targets.map((target) => `${scheme}://${target.replace('.:', ':')}`));
      });
    });
  const lookups = [
    lookUp('etcd-client-ssl', 'https'),
    isSecure ? [] : lookUp('etcd-client', 'http'),
  ];
  const urls = (await Promise.all(lookups)).flat();
  if (urls.length > 0) return urls;
  const message = `etcdclient: found no SRV records for ${names.join(' or ')}`;
  throw new EtcdError({ code: Code.unavailable, message }, cause);
}

/** The URLs of the voters. With `isSecure`, only those that use TLS. */
export function memberEndpoints(members: readonly Member[], isSecure: boolean): string[] {
  const urls = members.flatMap(({ isLearner, clientUrls }) => (isLearner ? [] : clientUrls));
  return [...new Set(urls)].filter((url) => !isSecure || /^(https|unixs):/.test(url));
}
