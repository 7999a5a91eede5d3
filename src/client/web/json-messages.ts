// Converts between protobuf messages and the JSON of the gateway, for the methods of `CoreScope`.
//
// Encoded messages must stay opaque: tools/build/web-messages.mjs replaces the codecs in the bundle.

import { fromLatin1, latin1 } from '../../base/bytes.js';
import type { FieldDescription, MessageDescription } from '../../wire/description.js';
import { CounterService, KVService, LeaseService, WatchService } from '../../wire/gen/services.js';

/** A message in the protobuf JSON mapping. */
export type GatewayJson = Record<string, unknown>;

export type Route = readonly [
  path: string,
  request: MessageDescription,
  response: MessageDescription,
];

/** RangeStream has no route, because Go etcd's gateway does not serve it. */
export function routeOf(grpcPath: string): Route | undefined {
  const method = [KVService, WatchService, LeaseService, CounterService]
    .flatMap(({ methods }) => methods)
    .find(({ path, rest }) => path === grpcPath && rest.length > 0);
  return method && [method.rest[0].slice('/v3/'.length), method.request, method.response];
}

export function toJson(type: MessageDescription, message: object): GatewayJson {
  const json: GatewayJson = {};
  for (const field of type.fields) {
    const value = (message as GatewayJson)[field.property];
    if (value === undefined || (!value && field.oneof === undefined)) continue;
    json[field.name] = Array.isArray(value)
      ? value.map((item) => write(field, item))
      : write(field, value);
  }
  return json;
}

export function fromJson(type: MessageDescription, json: GatewayJson): object {
  const message = type.create() as GatewayJson;
  for (const field of type.fields) {
    const value = json[field.name];
    if (value === undefined || value === null) continue;
    message[field.property] = Array.isArray(value)
      ? value.map((item) => read(field, item))
      : read(field, value);
  }
  return message;
}

function write(field: FieldDescription, value: unknown): unknown {
  if (field.message !== undefined) return toJson(field.message(), value as object);
  if (field.type === 'bytes')
    return btoa(typeof value === 'string' ? value : latin1(value as Uint8Array));
  // The only IDs in these requests are signed.
  return typeof value === 'bigint' ? String(BigInt.asIntN(64, value)) : value;
}

function read(field: FieldDescription, value: unknown): unknown {
  if (field.message !== undefined) return fromJson(field.message(), value as GatewayJson);
  if (typeof value !== 'string' || field.type === 'string') return value;
  if (field.type === 'bytes') return field.kind === 'key' ? atob(value) : fromLatin1(atob(value));
  if (field.kind === 'identity') return BigInt(value);
  return field.enumeration?.values.find(({ name }) => name === value)?.number ?? Number(value);
}
