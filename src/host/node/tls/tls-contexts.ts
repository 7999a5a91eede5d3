// Certificates and keys as OpenSSL has taken them in, for Node's sockets.
//
// That costs as much as a handshake, so it is done once for each object of options. No session is
// ever taken up again: who comes back proves anew who he is, and may have been revoked meanwhile.
// Nor may a client make the server begin a handshake once more within a connection.

import { constants, createPrivateKey, X509Certificate } from 'node:crypto';
import { createSecureContext, type SecureContext, type SecureContextOptions } from 'node:tls';
import type { NetworkError, TlsClientOptions, TlsServerOptions } from '../../host.js';
import { tlsError } from './tls-words.js';
import { decodePem, encodePem, encryptedKeyError, normalizePem } from '../../../base/pem.js';
import { TrustStore } from '../x509/trust-store.js';

const KEY_MISMATCH = 'tls: private key does not match public key';

/** Why OpenSSL does not take something in, in the words of Go. */
const WORDS: Readonly<Record<string, string>> = {
  ERR_OSSL_PEM_NO_START_LINE: 'tls: failed to find any PEM data in certificate input',
  ERR_OSSL_UNSUPPORTED: 'tls: failed to parse private key',
  ERR_OSSL_X509_KEY_VALUES_MISMATCH: KEY_MISMATCH,
  ERR_SSL_NO_CIPHER_MATCH: 'tls: none of the cipher suites is available',
};

export interface TlsContext {
  readonly secureContext: SecureContext;
  /** undefined: the system's CAs. */
  readonly cas: TrustStore | undefined;
}

export class TlsContexts {
  private readonly known = new WeakMap<TlsServerOptions | TlsClientOptions, TlsContext>();

  /** The error says what of the options cannot be used. */
  of(options: TlsServerOptions | TlsClientOptions): TlsContext | NetworkError {
    const known = this.known.get(options);
    if (known !== undefined) return known;
    const encrypted = encryptedKeyError(String(options.keyPem), 'keyPem');
    if (encrypted !== undefined) return tlsError(`tls: ${encrypted}`);
    try {
      const cas = options.caPem ? new TrustStore(String(options.caPem)) : undefined;
      const secureContext = createSecureContext({
        ...contextOptions(options),
        ...(!('requireClientCertificate' in options) && clientOptions(options, cas)),
      });
      if (!isMatchingPair(options)) return tlsError(KEY_MISMATCH);
      if (cas?.isEmpty && !('skipVerification' in options && options.skipVerification)) {
        const cause = cas.firstError === undefined ? '' : `: ${cas.firstError}`;
        return tlsError(`tls: failed to find any valid PEM certificate in CA input${cause}`);
      }
      const context = { secureContext, cas };
      this.known.set(options, context);
      return context;
    } catch (error) {
      const { code = '' } = error as NodeJS.ErrnoException;
      return tlsError(WORDS[code] ?? 'x509: malformed certificate');
    }
  }
}

/** JavaScript callers also pass Buffers. */
function pem(text: string): string {
  return text && normalizePem(String(text));
}

/** OpenSSL compares a key only with a certificate of the same algorithm. */
function isMatchingPair({ certificatePem, keyPem }: TlsServerOptions | TlsClientOptions): boolean {
  if (!certificatePem || !keyPem) return true;
  return new X509Certificate(pem(certificatePem)).checkPrivateKey(createPrivateKey(pem(keyPem)));
}

/**
 * tls.connect follows issuers through OpenSSL's CAs, and never returns from a cycle, so a client
 * gives OpenSSL none. A certificate without a chain gets its intermediates from the CA file here.
 */
function clientOptions(options: TlsClientOptions, cas?: TrustStore): SecureContextOptions {
  const blocks = decodePem(String(options.certificatePem));
  const [leaf, ...chain] = blocks.filter(({ label }) => label === 'CERTIFICATE');
  if (leaf === undefined || chain.length > 0 || cas === undefined) return { ca: [] };
  const ders = [leaf.bytes, ...cas.intermediatesOf(leaf.bytes)];
  return { ca: [], cert: ders.map((bytes) => encodePem({ label: 'CERTIFICATE', bytes })).join('') };
}

function contextOptions(options: TlsServerOptions | TlsClientOptions): SecureContextOptions {
  const { certificatePem, keyPem, caPem, minVersion, maxVersion, cipherSuites } = options;
  return {
    ...(certificatePem !== undefined && { cert: pem(certificatePem) }),
    ...(keyPem !== undefined && { key: pem(keyPem) }),
    // As in Go, each certificate that is trusted ends a chain, whoever has signed it.
    ...(caPem !== undefined && { ca: pem(caPem), allowPartialTrustChain: true }),
    ...(cipherSuites !== undefined && { ciphers: cipherSuites.join(':') }),
    minVersion: minVersion ?? 'TLSv1.2',
    ...(maxVersion !== undefined && { maxVersion }),
    secureOptions: constants.SSL_OP_NO_RENEGOTIATION | constants.SSL_OP_NO_TICKET,
  };
}
