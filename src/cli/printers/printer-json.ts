// The format `json`: one line an answer, as Go's encoding/json writes etcd's own structs.
//
// Names are the schema's, what is zero is left out, 64-bit numbers are numbers, bytes are base64.
// Programs depend on the quirks: answers about leases carry the header's fields among their own,
// events have capital names, and with --hex only the ids of members become texts.

import { encodeBase64 } from '../../base/base64.js';
import { printableJson } from '../../base/unprintable.js';
import type { FieldDescription, MessageDescription } from '../../wire/description.js';
import {
  HashKVResponseDescription,
  MemberAddResponseDescription,
  MemberListResponseDescription,
  MemberPromoteResponseDescription,
  MemberRemoveResponseDescription,
  MemberUpdateResponseDescription,
  type ResponseHeader,
  ResponseHeaderDescription,
  StatusResponseDescription,
} from '../../wire/gen/etcdserverpb.js';
import { TenantInfoDescription } from '../../wire/gen/etcdts.js';
import { EventDescription } from '../../wire/gen/mvccpb.js';
import { quotedForPages } from '../../wire/json/json-write.js';
import { messagePrinter } from './messages.js';
import type { OfEndpoint, Printer, PrintOptions } from './results.js';
import type { Output } from '../command/output.js';

/** JSON text, or a function that writes it piece by piece: a response may not fit in one string. */
type Json = string | ((out: Output) => void);

/** Fields that are undefined are left out. */
type Fields = Readonly<Record<string, Json | undefined>>;

function write(out: Output, json: Json): void {
  if (typeof json === 'string') out.write(json);
  else json(out);
}

function writeLine(out: Output, json: Json): void {
  write(out, json);
  out.line();
}

function writeField(out: Output, separator: string, name: string, json: Json): void {
  out.write(`${separator}"${name}":`);
  write(out, json);
}

function object(fields: Fields): Json {
  return (out) => {
    let separator = '';
    out.write('{');
    for (const [name, value] of Object.entries(fields)) {
      if (value === undefined) continue;
      writeField(out, separator, name, value);
      separator = ',';
    }
    out.write('}');
  };
}

function list<Item>(items: readonly Item[], jsonOf: (item: Item) => Json): Json {
  return (out) => {
    out.write('[');
    for (const [i, item] of items.entries()) {
      if (i > 0) out.write(',');
      write(out, jsonOf(item));
    }
    out.write(']');
  };
}

function base64(bytes: Uint8Array): string {
  return `"${encodeBase64(bytes, 'standard')}"`;
}

function keyJson(key: string): string {
  return `"${btoa(key)}"`;
}

/** Answers about members print their ids as texts then. */
const WITH_HEX_IDS: ReadonlySet<MessageDescription> = new Set<MessageDescription>([
  MemberAddResponseDescription,
  MemberRemoveResponseDescription,
  MemberUpdateResponseDescription,
  MemberPromoteResponseDescription,
  MemberListResponseDescription,
]);

/** HOT: bench wide, etcdctl/get-json. */
function messageJson(description: MessageDescription, message: object, hexIds = false): Json {
  return (out) => {
    let separator = '';
    let choice: string | undefined;
    out.write('{');
    for (const field of description.fields) {
      choice = field.oneof ?? choice;
      const json = field.oneof === undefined && propertyJson(description, field, message, hexIds);
      if (!json) continue;
      writeField(out, separator, field.name, json);
      separator = ',';
    }
    // Go's struct for a choice has one field, with a capital and no other name.
    if (choice !== undefined) {
      const chosen = description.fields.filter(({ oneof }) => oneof !== undefined);
      writeField(out, separator, capital(choice), object(fieldsOf(chosen, message, hexIds)));
    }
    out.write('}');
  };
}

function propertyJson(
  description: MessageDescription,
  field: FieldDescription,
  message: object,
  hexIds: boolean,
): Json | undefined {
  const value = propertyOf(message, field);
  const json = fieldJson(field, value, hexIds);
  // Go's etcdctl has no tenants, so their users need not be printed raw.
  const isOwn = description === TenantInfoDescription && ['users', 'readers'].includes(field.name);
  return isOwn ? json && printableJson(value) : json;
}

function fieldsOf(fields: readonly FieldDescription[], message: object, hexIds: boolean): Fields {
  return Object.fromEntries(
    fields.map((field) => [field.name, fieldJson(field, propertyOf(message, field), hexIds)]),
  );
}

function propertyOf(message: object, { property }: FieldDescription): unknown {
  // The description says that the message has this property.
  return (message as Readonly<Record<string, unknown>>)[property];
}

function capital(name: string): string {
  return name.charAt(0).toUpperCase() + name.slice(1);
}

function fieldJson(field: FieldDescription, value: unknown, hexIds: boolean): Json | undefined {
  // Go's structs with ids as texts are others: they show a header and members also if there are none.
  const isShown = hexIds && field.type === 'message';
  if (Array.isArray(value)) {
    if (value.length === 0 && !isShown) return undefined;
    return list(value, (each) => valueJson(field, each, hexIds));
  }
  if (isShown && value === undefined) return 'null';
  const isHexId = hexIds && field.kind === 'identity';
  const isZero = !value;
  const isEmpty = value instanceof Uint8Array && value.length === 0;
  const isThere = isHexId || (field.type === 'message' ? value !== undefined : !isZero);
  return isThere && !isEmpty ? valueJson(field, value, hexIds) : undefined;
}

function valueJson(field: FieldDescription, value: unknown, hexIds: boolean): Json {
  const message = field.message?.();
  // The description says that such a field holds messages.
  if (message !== undefined) return messageJson(message, value as object, hexIds);
  if (value instanceof Uint8Array) return base64(value);
  if (field.kind === 'key') return keyJson(String(value));
  if (field.type === 'string') return quotedForPages(String(value));
  if (hexIds && typeof value === 'bigint') return quotedForPages(value.toString(16));
  return String(value);
}

function headerFields(header: ResponseHeader | undefined): Fields {
  return header === undefined ? {} : fieldsOf(ResponseHeaderDescription.fields, header, false);
}

function endpoints<M extends object>(
  name: string,
  description: MessageDescription<M>,
): (results: readonly OfEndpoint<M>[], options: PrintOptions) => void {
  return (results, { out }) => {
    const shown = orNull(results, ({ endpoint, response }) =>
      object({ Endpoint: quotedForPages(endpoint), [name]: messageJson(description, response) }),
    );
    writeLine(out, shown);
  };
}

/** Go's empty slices are null unless somebody made them. */
function orNull<Item>(items: readonly Item[], jsonOf: (item: Item) => Json): Json {
  return items.length === 0 ? 'null' : list(items, jsonOf);
}

export const jsonPrinter: Printer = {
  ...messagePrinter((description, message, { out, hex }) =>
    writeLine(out, messageJson(description, message, hex && WITH_HEX_IDS.has(description))),
  ),
  watch: ({ response }, { out }) =>
    writeLine(
      out,
      object({
        Header: object(headerFields(response.header)),
        Events: orNull(response.events, (event) => messageJson(EventDescription, event)),
        CompactRevision: String(response.compactRevision),
        Canceled: String(response.canceled),
        Created: String(response.created),
        CancelReason: quotedForPages(response.cancelReason),
      }),
    ),
  leaseGrant: ({ response: { header, id, ttl, error } }, { out }) =>
    writeLine(
      out,
      object({
        ...headerFields(header),
        ID: String(id),
        TTL: String(ttl),
        Error: quotedForPages(error),
      }),
    ),
  leaseKeepAlive: ({ response: { header, id, ttl } }, { out }) =>
    writeLine(out, object({ ...headerFields(header), ID: String(id), TTL: String(ttl) })),
  leaseTimeToLive: ({ response: { header, id, ttl, grantedTtl, keys } }, { out }) =>
    writeLine(
      out,
      object({
        ...headerFields(header),
        id: String(id),
        ttl: String(ttl),
        'granted-ttl': String(grantedTtl),
        keys: orNull(keys, keyJson),
      }),
    ),
  leaseList: ({ response: { header, leases } }, { out }) =>
    writeLine(
      out,
      object({
        ...headerFields(header),
        leases: list(leases, ({ id }) => object({ id: String(id) })),
      }),
    ),
  endpointHealth: (results, { out }) => {
    const shown = orNull(results, ({ endpoint, isHealthy, took, error }) =>
      object({
        endpoint: quotedForPages(endpoint),
        health: String(isHealthy),
        took: quotedForPages(took),
        error: error === '' ? undefined : quotedForPages(error),
      }),
    );
    writeLine(out, shown);
  },
  endpointStatus: endpoints('Status', StatusResponseDescription),
  endpointHashKv: endpoints('HashKV', HashKVResponseDescription),
};
