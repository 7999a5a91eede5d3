// Members as DNS tells clients of them: two services, `_etcd-client-ssl` for members that speak TLS
// and `_etcd-client` for the others. One that is missing does not matter if the other is there.
// Source: etcd client/pkg/srv/srv.go (GetClient).

import type { SrvRecord } from 'node:dns';
import { lookupWords } from '../../cluster/host-addresses.js';
import { NetworkError } from '../../host/host.js';
import { lookupSrv } from '../../host/node/dns/srv-lookup.js';

export interface ClientRecords {
  readonly secure: readonly SrvRecord[];
  readonly plain: readonly SrvRecord[];
}

/** A text says why there are none. */
export async function findClientRecords(
  domain: string,
  name: string,
): Promise<ClientRecords | string> {
  const suffix = `${name === '' ? '' : `-${name}`}._tcp.${domain}`;
  const [secure, plain] = await Promise.all([
    ask(`_etcd-client-ssl${suffix}`),
    ask(`_etcd-client${suffix}`),
  ]);
  if (typeof secure === 'string' && typeof plain === 'string') {
    return `dns lookup errors: ${secure} and ${plain}`;
  }
  return {
    secure: typeof secure === 'string' ? [] : secure,
    plain: typeof plain === 'string' ? [] : plain,
  };
}

/** Those that are preferred come first. */
function ask(service: string): Promise<readonly SrvRecord[] | string> {
  return new Promise((resolve) => {
    lookupSrv(service, (error, records) => {
      const why = error === null ? undefined : new NetworkError(error.code ?? '', error.message);
      resolve(records.length > 0 ? records : lookupWords(service, why));
    });
  });
}
