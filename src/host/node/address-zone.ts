// The zone of an IPv6 address may be an interface's index. Outside Windows, libuv takes only its name.

import { networkInterfaces } from 'node:os';

export function withZoneName(host: string): string {
  const [, address, index] = /^(.*%)(\d+)$/.exec(host) ?? [];
  if (index === undefined || process.platform === 'win32') return host;
  try {
    for (const [name, addresses] of Object.entries(networkInterfaces()))
      if (addresses?.some(({ scopeid }) => scopeid && scopeid === Number(index)))
        return address + name;
  } catch {
    // A sandbox may hide the interfaces. The socket then reports the address as invalid.
  }
  return host;
}
