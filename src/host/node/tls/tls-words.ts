// Why a handshake failed, in the words of Go's TLS: operators look for them in logs, and clients in
// errors. What OpenSSL and Node say differs from one version of them to the next.
// Source: Go crypto/tls (alert.go, handshake_server.go).

import { NetworkError } from '../../host.js';

const HANDSHAKE_WORDS: Readonly<Record<string, string>> = {
  ERR_SSL_HTTP_REQUEST: 'tls: first record does not look like a TLS handshake',
  ERR_SSL_NO_APPLICATION_PROTOCOL: 'tls: client requested unsupported application protocols',
  ERR_SSL_NO_SHARED_CIPHER: 'tls: no cipher suite supported by both client and server',
  ERR_SSL_PEER_DID_NOT_RETURN_A_CERTIFICATE: "tls: client didn't provide a certificate",
  ERR_SSL_UNSUPPORTED_PROTOCOL: 'tls: client offered only unsupported versions',
  ERR_SSL_WRONG_VERSION_NUMBER: 'tls: first record does not look like a TLS handshake',
};

/** Alerts that Go calls otherwise than OpenSSL. */
const ALERT_WORDS: Readonly<Record<string, string>> = {
  CERTIFICATE_EXPIRED: 'expired certificate',
  CERTIFICATE_REVOKED: 'revoked certificate',
  CERTIFICATE_UNKNOWN: 'unknown certificate',
  PROTOCOL_VERSION: 'protocol version not supported',
  UNKNOWN_CA: 'unknown certificate authority',
};

/** undefined: this was no error of TLS. */
export function tlsErrorOf(error: NodeJS.ErrnoException): NetworkError | undefined {
  const { code = '' } = error;
  if (!code.startsWith('ERR_SSL_') && !code.startsWith('ERR_TLS_')) return undefined;
  // OpenSSL 3.5, as in Node 22 and 24, has another name for its first protocol.
  const alert = /^ERR_SSL_(?:SSLV3|SSL\/TLS|TLSV1|TLSV13)_ALERT_(\w+)$/.exec(code)?.[1];
  if (alert !== undefined)
    return tlsError(`remote error: tls: ${ALERT_WORDS[alert] ?? plain(alert)}`);
  return tlsError(HANDSHAKE_WORDS[code] ?? `tls: ${plain(code.replace(/^ERR_(SSL|TLS)_/, ''))}`);
}

/** `BAD_RECORD_MAC` → `bad record mac` */
function plain(name: string): string {
  return name.toLowerCase().replaceAll('_', ' ');
}

export function tlsError(words: string): NetworkError {
  return new NetworkError('EPROTO', words);
}
