// Cipher suites by the names that Go and etcd's flags give them, in OpenSSL's.
//
// Go cannot choose among those of TLS 1.3, and always offers all of them. Here, naming some of them
// restricts TLS 1.3 to those. If no other is named, TLS 1.2 is left with none.
// Source: Go crypto/tls (CipherSuites, InsecureCipherSuites).

const NEWEST = [
  'TLS_AES_128_GCM_SHA256',
  'TLS_AES_256_GCM_SHA384',
  'TLS_CHACHA20_POLY1305_SHA256',
] as const;

const FOR_RSA_KEYS = {
  RC4_128_SHA: 'RC4-SHA',
  '3DES_EDE_CBC_SHA': 'DES-CBC3-SHA',
  AES_128_CBC_SHA: 'AES128-SHA',
  AES_256_CBC_SHA: 'AES256-SHA',
  AES_128_CBC_SHA256: 'AES128-SHA256',
  AES_128_GCM_SHA256: 'AES128-GCM-SHA256',
  AES_256_GCM_SHA384: 'AES256-GCM-SHA384',
};
const FOR_CURVES = {
  ...FOR_RSA_KEYS,
  CHACHA20_POLY1305_SHA256: 'CHACHA20-POLY1305',
  CHACHA20_POLY1305: 'CHACHA20-POLY1305',
};
const NOT_FOR_ECDSA = ['TLS_ECDHE_ECDSA_WITH_3DES_EDE_CBC_SHA'];

const OPENSSL_NAMES: ReadonlyMap<string, string> = new Map([
  ...named('TLS_RSA_WITH_', '', FOR_RSA_KEYS),
  ...named('TLS_ECDHE_RSA_WITH_', 'ECDHE-RSA-', FOR_CURVES),
  ...named('TLS_ECDHE_ECDSA_WITH_', 'ECDHE-ECDSA-', FOR_CURVES),
]);

function named(
  prefix: string,
  exchange: string,
  ciphers: Readonly<Record<string, string>>,
): readonly [string, string][] {
  return Object.entries(ciphers)
    .map(([name, cipher]): [string, string] => [`${prefix}${name}`, `${exchange}${cipher}`])
    .filter(([name]) => !NOT_FOR_ECDSA.includes(name));
}

/** Whether Go knows a suite by this name. */
export function isCipherSuite(name: string): boolean {
  return OPENSSL_NAMES.has(name) || NEWEST.some((newest) => newest === name);
}

/** undefined: whatever OpenSSL takes for safe. */
export function opensslCiphers(names: readonly string[]): readonly string[] | undefined {
  if (names.length === 0) return undefined;
  return names.map((name) => OPENSSL_NAMES.get(name) ?? name);
}
