// What of a request's headers goes with its call, as metadata, and how long the call may take.
//
// `Authorization` goes as it is, `Grpc-Metadata-X` as `x`, well-known headers under a prefix of
// their own, all others not at all. That prefix is also the mark by which a call is known to come
// from the gateway (api/callers.ts), so it is always there.
// Source: grpc-gateway runtime/context.go, as seen on etcd 3.7.

import type { HttpExchange } from '../../rpc/http/http-exchange.js';
import type { LocalCallOptions } from '../../rpc/grpc/local-call.js';
import { base64Complaint, decodeBinary } from '../../wire/grpc-request.js';

const OWN_PREFIX = 'grpc-metadata-';
const KNOWN_PREFIX = 'grpcgateway-';
const MARK = 'grpcgateway-accept';
const BINARY_SUFFIX = '-bin';

const KNOWN = new Set(
  (
    'accept accept-charset accept-language accept-ranges authorization cache-control content-type ' +
    'cookie date expect from host if-match if-modified-since if-none-match if-schedule-tag-match ' +
    'if-unmodified-since max-forwards origin pragma referer user-agent via warning'
  ).split(' '),
);

const UNIT_MS: Readonly<Record<string, number>> = {
  H: 3_600_000,
  M: 60_000,
  S: 1000,
  m: 1,
  u: 0.001,
  n: 0.000_001,
};

export type CallHead = Pick<LocalCallOptions, 'metadata' | 'timeoutMs'>;

/** A text says what is wrong. `token`: where it does not stand in the header for it. */
export function parseCallHead(exchange: HttpExchange, token?: string): CallHead | string {
  const timeout = exchange.header('grpc-timeout') ?? '';
  const timeoutMs = timeout === '' ? 0 : parseTimeoutMs(timeout);
  if (timeoutMs === undefined) return `invalid grpc-timeout: ${timeout}`;
  const metadata: [name: string, value: string][] = [];
  const { headers } = exchange;
  for (let i = 0; i < headers.length; i += 2) {
    const name = headers[i];
    if (name === 'authorization' && token !== undefined) continue;
    const complaint = addHeader(metadata, name, headers[i + 1]);
    if (complaint !== undefined) return complaint;
  }
  if (token !== undefined) metadata.push(['authorization', token]);
  if (!metadata.some(([name]) => name === MARK)) metadata.push([MARK, '']);
  metadata.push(...originOf(exchange));
  // 0 is no limit, as in Go.
  return timeoutMs === 0 ? { metadata } : { metadata, timeoutMs };
}

/** Not gRPC's own reader of the same header, which takes eight digits at most. */
function parseTimeoutMs(text: string): number | undefined {
  const unitMs = UNIT_MS[text.slice(-1)];
  const isNumber = /^[-+]?\d{1,15}$/.test(text.slice(0, -1));
  return unitMs === undefined || !isNumber ? undefined : Number(text.slice(0, -1)) * unitMs;
}

function addHeader(
  metadata: [name: string, value: string][],
  name: string,
  value: string,
): string | undefined {
  if (name === 'authorization') metadata.push([name, value]);
  const isOwn = name.startsWith(OWN_PREFIX);
  if (!isOwn && !KNOWN.has(name)) return undefined;
  const key = isOwn ? name.slice(OWN_PREFIX.length) : `${KNOWN_PREFIX}${name}`;
  if (key.endsWith(BINARY_SUFFIX)) {
    const bytes = decodeBinary(value);
    if (bytes === undefined) {
      return `invalid binary header ${canonical(name)}: ${base64Complaint(value)}`;
    }
    metadata.push([key, bytes]);
  } else if (/^[ -~]*$/.test(value)) metadata.push([key, value]);
  return undefined;
}

/** Who is behind it, also where others have passed it on. */
function originOf(exchange: HttpExchange): [name: string, value: string][] {
  const { address } = exchange.peer;
  const origin: [name: string, value: string][] = [];
  const host = exchange.header('x-forwarded-host') ?? exchange.host;
  if (host !== '') origin.push(['x-forwarded-host', host]);
  const passed = exchange.headerAll('x-forwarded-for');
  const hosts = address.kind === 'tcp' ? [...passed, address.host] : passed;
  if (hosts.length > 0) origin.push(['x-forwarded-for', hosts.join(', ')]);
  return origin;
}

/** As Go writes names of headers: `Grpc-Metadata-X-Bin`. */
function canonical(name: string): string {
  return name.replace(/(^|-)[a-z]/g, (start) => start.toUpperCase());
}
