// The static table of HPACK: fields that have an index without ever being sent.
// Source: RFC 7541 Appendix A.

/** Indexes 1 to 61 are static; dynamic entries follow. */
export const STATIC_ENTRIES = 61;

// biome-ignore format: name and value of one entry on each line
const TABLE: readonly string[] = [
  ':authority', '',
  ':method', 'GET',
  ':method', 'POST',
  ':path', '/',
  ':path', '/index.html',
  ':scheme', 'http',
  ':scheme', 'https',
  ':status', '200',
  ':status', '204',
  ':status', '206',
  ':status', '304',
  ':status', '400',
  ':status', '404',
  ':status', '500',
  'accept-charset', '',
  'accept-encoding', 'gzip, deflate',
  'accept-language', '',
  'accept-ranges', '',
  'accept', '',
  'access-control-allow-origin', '',
  'age', '',
  'allow', '',
  'authorization', '',
  'cache-control', '',
  'content-disposition', '',
  'content-encoding', '',
  'content-language', '',
  'content-length', '',
  'content-location', '',
  'content-range', '',
  'content-type', '',
  'cookie', '',
  'date', '',
  'etag', '',
  'expect', '',
  'expires', '',
  'from', '',
  'host', '',
  'if-match', '',
  'if-modified-since', '',
  'if-none-match', '',
  'if-range', '',
  'if-unmodified-since', '',
  'last-modified', '',
  'link', '',
  'location', '',
  'max-forwards', '',
  'proxy-authenticate', '',
  'proxy-authorization', '',
  'range', '',
  'referer', '',
  'refresh', '',
  'retry-after', '',
  'server', '',
  'set-cookie', '',
  'strict-transport-security', '',
  'transfer-encoding', '',
  'user-agent', '',
  'vary', '',
  'via', '',
  'www-authenticate', '',
];

/** By index; slot 0 is unused. */
export const STATIC_NAMES: readonly string[] = column(0);
export const STATIC_VALUES: readonly string[] = column(1);

/** Index of `name NUL value`, and of each bare name: the first entry that has it. */
export const staticIndexes: ReadonlyMap<string, number> = indexes();

function column(which: 0 | 1): string[] {
  const texts = [''];
  for (let i = which; i < TABLE.length; i += 2) texts.push(TABLE[i] as string);
  return texts;
}

function indexes(): Map<string, number> {
  const found = new Map<string, number>();
  for (let index = 1; index <= STATIC_ENTRIES; index++) {
    const name = STATIC_NAMES[index] as string;
    if (!found.has(name)) found.set(name, index);
    found.set(`${name}\0${STATIC_VALUES[index]}`, index);
  }
  return found;
}
