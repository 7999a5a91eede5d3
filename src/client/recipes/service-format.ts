// The stored form of a service's instance, which is that of Go's `naming/endpoints`: the key
// `NAME/ID` holds `{"Op":0,"Addr":…,"Metadata":…}`. Go and CoreDNS ignore each other's fields, so one
// value can serve both.

import type { Address } from '../../host/host.js';
import { rejectArgument } from '../calls/arguments.js';
import { parseEndpoint } from '../calls/endpoint.js';
import type { KeyValue } from '../calls/key-value.js';
import { encodeJsonData } from './json-data.js';

/** Metadata without a type argument is unchecked, like the result of `JSON.parse`. */
// biome-ignore lint/suspicious/noExplicitAny: No other type both accepts every value and lets a program read its fields.
export type UntypedMetadata = any;

export interface ServiceEndpoint<Metadata = UntypedMetadata> {
  readonly key: string;
  readonly address: string;
  readonly metadata: Metadata | undefined;
}

/** The fields that CoreDNS's `etcd` plugin reads. */
interface DnsRecord {
  readonly host: string;
  readonly port: number;
  readonly ttl: number;
}

/** Without a TTL in the value, CoreDNS 1.8 takes the low bits of the lease ID, which can be years. */
const DNS_TTL_SECONDS = 5;

/** `name` is the argument that `metadata` came from. */
export function entryValue(
  { address, record }: { readonly address: string; readonly record: DnsRecord | undefined },
  metadata: unknown,
  name: string,
): string {
  const fields = { Op: 0, Addr: address, Metadata: metadata ?? null, ...record };
  return encodeJsonData(fields, name);
}

/** Like Go, ignores the case of field names and skips values in another format. */
export function endpointOf<Metadata>(kv: KeyValue): ServiceEndpoint<Metadata>[] {
  try {
    const fields = Object.entries(kv.json<object>()).map(([name, value]) => [
      name.toLowerCase(),
      value,
    ]);
    const { addr: address, metadata } = Object.fromEntries(fields);
    return typeof address === 'string'
      ? [{ key: kv.key, address, metadata: metadata ?? undefined }]
      : [];
  } catch {
    return [];
  }
}

/** Undefined also without a port, where `parseEndpoint` would assume etcd's. */
export function parseSocketAddress(text: string): Address | undefined {
  const address = parseEndpoint(text, undefined)?.address;
  return address?.kind === 'tcp' && !text.includes(`:${address.port}`) ? undefined : address;
}

export function dnsRecordOf(text: string): DnsRecord {
  const address = parseSocketAddress(text);
  if (address?.kind !== 'tcp') return rejectArgument('address', 'HOST:PORT with coreDns', text);
  return { host: address.host, port: address.port, ttl: DNS_TTL_SECONDS };
}

/** One label of a domain name. Lower case, because CoreDNS looks up keys in lower case. */
export function dnsLabelOf(text: string): string {
  return text
    .toLowerCase()
    .replace(/[^a-z\d]/g, '-')
    .replace(/^-+|-+$/g, '');
}
