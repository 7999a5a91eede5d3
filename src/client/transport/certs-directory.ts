// The client's `certsDir`. The files are read for each new connection, so a renewal needs no restart.
// While they are unusable, as in the middle of a copy, the previous ones stay in use.

import { CERTS_DIR_FILES } from '../../base/certs-dir.js';
import { encryptedKeyError } from '../../base/pem.js';
import type { TlsClientOptions } from '../../host/host.js';
import { absolutePath } from '../../host/node/node-disk.js';
import { readCertsDirFile } from '../../host/node/tls/certs-dir-file.js';
import { TlsContexts } from '../../host/node/tls/tls-contexts.js';
import { namingPair } from '../../rpc/tls/tls-files.js';
import { type Endpoint, parseEndpoint, type TlsOptions } from '../calls/endpoint.js';
import { invalidArgument } from '../calls/etcd-error.js';

const FILES = [
  ['certificatePem', CERTS_DIR_FILES.client.cert],
  ['keyPem', CERTS_DIR_FILES.client.key],
  ['caPem', CERTS_DIR_FILES.client.ca],
] as const;

export class CertsDirectory {
  private readonly path: string;
  private readonly explicit: TlsOptions | undefined;
  private tls: TlsOptions;

  constructor(path: string, explicit: TlsOptions | undefined) {
    const tls = readClientTls(path, explicit);
    if (typeof tls === 'string') throw invalidArgument(`options.certsDir: ${tls}`);
    this.path = absolutePath(path);
    this.explicit = explicit;
    this.tls = tls;
  }

  /** Like `parseEndpoint`, but throws for a plaintext URL. */
  endpointOf(text: string): Endpoint | undefined {
    const endpoint = parseEndpoint(text, this.tls);
    if (endpoint === undefined) return undefined;
    if (endpoint.tls === undefined)
      throw invalidArgument(
        `options.certsDir requires TLS, but ${text} is plaintext; use https://`,
      );
    const reload = (): TlsOptions => this.reload();
    return {
      ...endpoint,
      get tls(): TlsClientOptions | undefined {
        return parseEndpoint(text, reload())?.tls;
      },
    };
  }

  private reload(): TlsOptions {
    const tls = readClientTls(this.path, this.explicit, this.tls);
    if (typeof tls !== 'string') this.tls = tls;
    return this.tls;
  }
}

/** Completes `explicit` from the directory. A string is the error. */
export function readClientTls(
  directory: string,
  explicit: TlsOptions | undefined,
  previous?: TlsOptions,
): TlsOptions | string {
  const tls = { ...explicit };
  for (const [option, name] of FILES) {
    if (tls[option]) continue;
    const file = readCertsDirFile(directory, name);
    if (typeof file === 'string') return file;
    // An empty CA text would mean the system's CAs.
    const error = file.text ? encryptedKeyError(file.text, file.path) : `${file.path} is empty`;
    if (error !== undefined) return error;
    tls[option] = file.text;
  }
  if (previous && FILES.every(([option]) => tls[option] === previous[option])) return previous;
  const context = new TlsContexts().of({
    ...tls,
    alpn: [],
    serverName: '',
    skipVerification: false,
  });
  if (!('message' in context)) return tls;
  const [certPath, keyPath] = FILES.map(([option, name]) =>
    explicit?.[option] ? `options.tls.${option}` : `${directory}/${name}`,
  );
  const error = namingPair(context.message, { certPath, keyPath });
  return error === context.message ? `${error} (in ${directory})` : error;
}
