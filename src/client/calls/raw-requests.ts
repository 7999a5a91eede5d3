// Validates the messages of `client.rpc` against the protobuf schema. The codecs trust their input.

import { latin1 } from '../../base/bytes.js';
import type { FieldDescription, MessageDescription } from '../../wire/description.js';
import { METHODS } from '../../wire/gen/services.js';
import {
  arrayOf,
  asBoolean,
  asBytes,
  asId,
  asInteger,
  asSeconds,
  asString,
  isRecord,
  numberWhere,
  oneOf,
  rejectArgument,
  warnUnknown,
} from './arguments.js';
import type { Codecs } from '../../wire/method.js';

/** A request as programs write it: fields are optional at every depth, and bytes may be text. */
export type RawRequest<Message> = {
  [Name in keyof Message]?: Name extends 'key' | 'rangeEnd'
    ? string | Uint8Array | undefined
    : RawField<Message[Name]> | undefined;
};

export type RawField<Field> = Field extends Uint8Array
  ? Uint8Array | string
  : Field extends readonly (infer Item)[]
    ? readonly RawField<Item>[]
    : Field extends object
      ? RawRequest<Field>
      : Field extends bigint
        ? bigint | string
        : Field;

/** Marks a request of this codebase whose nested messages are complete, so that it needs no validation. */
export const IS_COMPLETE = Symbol('isComplete');

const REQUEST_TYPES = new Map(METHODS.map(({ path, request }) => [path, request]));
const NOT_A_BYTE = /[\u0100-\uffff]/;
const asEnumNumber = numberWhere('an enum name or number', (value) => (value | 0) === value);

/** The same methods, with a `create` that validates. */
export function checkedMethods<Table extends Record<string, Codecs<object, unknown>>>(
  table: Table,
  check: (path: string, request: object) => void,
): Table {
  const entries = Object.entries(table).map(([name, method]) => {
    const type = REQUEST_TYPES.get(method.path);
    if (type === undefined) return [name, method];
    const create = (given: unknown = {}): object => {
      const request =
        isRecord(given) && IS_COMPLETE in given
          ? method.create(given)
          : checkMessage(type, given, 'request');
      check(method.path, request);
      return request;
    };
    return [name, { ...method, create }];
  });
  return Object.fromEntries(entries);
}

/** Completes nested messages too. A field may have its name from the schema, such as `range_end`. */
export function checkMessage<Message extends object>(
  type: MessageDescription<Message>,
  given: unknown,
  name: string,
): Message {
  if (!isRecord(given)) rejectArgument(name, `an object with the fields of ${type.name}`, given);
  const message = type.create() as Record<string, unknown>;
  let chosen: string | undefined;
  for (const field of type.fields) {
    const value = given[field.property] ?? given[field.name];
    if (value === undefined || value === null) continue;
    const path = `${name}.${field.property}`;
    if (field.oneof !== undefined && field.type === 'message') {
      if (chosen !== undefined) rejectArgument(path, `omitted when ${chosen} is set`, value);
      chosen = path;
    }
    message[field.property] = field.repeated
      ? arrayOf((item, itemPath) => checkField(field, item, itemPath))(value, path)
      : checkField(field, value, path);
  }
  for (const key in given) {
    if (key in message || type.fields.some((field) => field.name === key)) continue;
    warnUnknown(type.name, key, Object.keys(message));
  }
  return message as Message;
}

function checkField(field: FieldDescription, value: unknown, name: string): unknown {
  if (field.message !== undefined) return checkMessage(field.message(), value, name);
  if (field.kind === 'identity') return asId(value, name);
  if (field.kind === 'key') return asByteString(value, name);
  if (field.type === 'bytes') return asBytes(value, name);
  if (field.type === 'string') return asString(value, name);
  if (field.type === 'bool') return asBoolean(value, name);
  if (field.property === 'ttl') return asSeconds(value, name);
  if (field.enumeration === undefined) return asInteger(value, name);
  if (typeof value !== 'string' || /^\d+$/.test(value)) return asEnumNumber(value, name);
  const { values } = field.enumeration;
  const choice = oneOf(values.map((each) => each.name))(value, name);
  return values.find((each) => each.name === choice)?.number;
}

function asByteString(value: unknown, name: string): string {
  if (ArrayBuffer.isView(value)) return latin1(asBytes(value, name));
  if (typeof value === 'string' && !NOT_A_BYTE.test(value)) return value;
  const accepted =
    'a byte string (one character per byte) or a Uint8Array, such as Buffer.from(text)';
  return rejectArgument(name, accepted, value);
}
