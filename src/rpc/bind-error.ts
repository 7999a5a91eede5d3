// A port that cannot be opened, in the words of Go, which operators search for.

import { type Address, NetworkError } from '../host/host.js';
import { hostAndPort } from '../wire/ip-address.js';

const BIND_WORDS: Readonly<Record<string, string>> = {
  EADDRINUSE: 'address already in use',
  EACCES: 'permission denied',
  EADDRNOTAVAIL: 'cannot assign requested address',
  ENOENT: 'no such file or directory',
  ENOTDIR: 'not a directory',
  ELOOP: 'too many levels of symbolic links',
};

export function bindError(error: NetworkError, address: Address): NetworkError {
  if (error.code === 'ENOTFOUND' && address.kind === 'tcp') {
    return new NetworkError(error.code, `listen tcp: lookup ${address.host}: no such host`);
  }
  const words = BIND_WORDS[error.code];
  if (words === undefined) return error;
  const place = address.kind === 'tcp' ? `tcp ${hostAndPort(address)}` : `unix ${address.path}`;
  return new NetworkError(error.code, `listen ${place}: bind: ${words}`);
}
