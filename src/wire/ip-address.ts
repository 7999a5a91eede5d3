// IP addresses as certificates have them (4 or 16 bytes) and as people write them; addresses of
// IPv4 within IPv6 are those of IPv4. Source: RFC 4291 §2.2, RFC 5952; Go's package net.

const WORDS_COUNT = 8;

/** undefined: the text is a name. A zone (`fe80::1%eth0`) belongs to this machine, and is left out. */
export function parseIpAddress(text: string): Uint8Array | undefined {
  const [address = ''] = text.split('%', 1);
  if (!address.includes(':')) return parseFour(address);
  const dotted = /^(.*:)(\d+\.\d+\.\d+\.\d+)$/.exec(address);
  const four = dotted === null ? undefined : parseFour(dotted[2] ?? '');
  if (dotted !== null && four === undefined) return undefined;
  const words = four === undefined ? address : `${dotted?.[1]}${wordsOf(four).join(':')}`;
  const [front = '', back, ...more] = words.split('::');
  if (more.length > 0) return undefined;
  const head = front === '' ? [] : front.split(':');
  const tail = back === undefined || back === '' ? [] : back.split(':');
  const missing = WORDS_COUNT - head.length - tail.length;
  if (back === undefined ? missing !== 0 : missing < 1) return undefined;
  const all = [...head, ...Array.from({ length: missing }, () => '0'), ...tail];
  if (!all.every((word) => /^[0-9a-fA-F]{1,4}$/.test(word))) return undefined;
  const bytes = Uint8Array.from(
    all.flatMap((word) => {
      const value = Number.parseInt(word, 16);
      return [value >> 8, value & 0xff];
    }),
  );
  return isFourInSix(bytes) ? bytes.subarray(12) : bytes;
}

function parseFour(text: string): Uint8Array | undefined {
  const parts = text.split('.');
  const isFour = parts.length === 4 && parts.every((part) => /^(0|[1-9]\d{0,2})$/.test(part));
  const numbers = parts.map(Number);
  return isFour && numbers.every((part) => part < 256) ? Uint8Array.from(numbers) : undefined;
}

function isFourInSix(bytes: Uint8Array): boolean {
  return (
    bytes.subarray(0, 10).every((byte) => byte === 0) && bytes[10] === 255 && bytes[11] === 255
  );
}

function wordsOf(bytes: Uint8Array): string[] {
  const words: string[] = [];
  for (let i = 0; i < bytes.length; i += 2) {
    words.push((((bytes[i] ?? 0) << 8) | (bytes[i + 1] ?? 0)).toString(16));
  }
  return words;
}

export function ipAddressText(bytes: Uint8Array): string {
  if (bytes.length === 4) return bytes.join('.');
  const words = wordsOf(bytes);
  // The longest run of zeros, the first of those, is left out.
  let run = { start: 0, length: 1 };
  for (let start = 0; start < words.length; start++) {
    let length = 0;
    while (words[start + length] === '0') length += 1;
    if (length > run.length) run = { start, length };
  }
  if (run.length < 2) return words.join(':');
  const end = run.start + run.length;
  return `${words.slice(0, run.start).join(':')}::${words.slice(end).join(':')}`;
}

/** A URL has `%25` before the zone of an IPv6 address (RFC 6874). A bare `%` stays as it is. */
export function unescapeZone(host: string): string {
  return host.replace(/%25(?=.)/, '%');
}

/** `host:port`, with an IPv6 address in brackets. */
export function hostAndPort(address: { readonly host: string; readonly port: number }): string {
  const host = address.host.includes(':') ? `[${address.host}]` : address.host;
  return `${host}:${address.port}`;
}
