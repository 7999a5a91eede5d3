// Decodes kube-apiserver's protobuf into the tree that its JSON encoder would give, except that an
// absent list or pointer is omitted instead of being null.
//
// Types come from the schema. Only a field that the schema lacks, or whose bytes contradict it, is
// guessed, and it has its number for a name: kubectl then rejects it instead of storing a wrong value.

import { decodeText, toBase64 } from './byte-text.js';
import { jsonTree } from './json-tree.js';
import {
  type FieldSchema,
  type MessageSchema,
  schemaOfKind,
  schemaOfMessage,
} from './kubernetes-schema.js';
import { type ProtobufField, protobufFields } from './protobuf-fields.js';
import { binaryTree, isPrintable, type Names, Plain, type Tree } from './yaml-writer.js';

type Fields = readonly ProtobufField[];
type WireValue = ProtobufField['value'];

const MAGIC = [0x6b, 0x38, 0x73, 0];
const EMPTY = new Uint8Array();
const NULL = new Plain('null');
/** Some messages can contain themselves. */
const DEPTH_MAX = 100;
/** Each level of guessing reads its bytes again. */
const GUESS_DEPTH_MAX = 16;

/** The JSON encodings of the messages that have their own. */
const CUSTOM_JSON: Readonly<Record<string, (fields: Fields) => Tree | undefined>> = {
  time: (fields) => timeTree(fields, ''),
  microtime: (fields) => {
    const microseconds = Math.floor(Number(integerAt(fields, 2)) / 1000);
    return timeTree(fields, `.${String(microseconds).padStart(6, '0')}`);
  },
  quantity: (fields) => stringTree(bytesAt(fields, 1)),
  'int-or-string': (fields) =>
    integerAt(fields, 1) === 0n
      ? new Plain(String(integerAt(fields, 2)))
      : stringTree(bytesAt(fields, 3)),
  json: (fields) => embeddedJsonTree(bytesAt(fields, 1)),
  strings: (fields) => fields.map(({ value }) => valueTree(value, '', 0) ?? guess(value, 0)),
};

/** Returns undefined unless the value is `k8s\0` and a runtime.Unknown message. */
export function kubernetesProtobufTree(value: Uint8Array): Names | undefined {
  if (MAGIC.some((byte, i) => value[i] !== byte)) return undefined;
  const envelope = protobufFields(value.subarray(MAGIC.length)) ?? [];
  const typeMeta = protobufFields(bytesAt(envelope, 1)) ?? [];
  const [apiVersion, kind] = [1, 2].map((number) => decodeText(bytesAt(typeMeta, number)));
  const fields = protobufFields(bytesAt(envelope, 2));
  if (!apiVersion || !kind || fields === undefined) return undefined;
  const content = messageTree(fields, schemaOfKind(apiVersion, kind), 0);
  return new Map([['apiVersion', apiVersion], ['kind', kind], ...content]);
}

function messageTree(fields: Fields, schema: MessageSchema | undefined, depth: number): Names {
  const byNumber = new Map<number, WireValue[]>();
  for (const { number, value } of fields) {
    const values = byNumber.get(number);
    if (values === undefined) byNumber.set(number, [value]);
    else values.push(value);
  }
  const orderOf = (number: number): number => schema?.get(number)?.order ?? schema?.size ?? 0;
  const tree = new Map<string, Tree>();
  for (const [number, values] of [...byNumber].sort(([a], [b]) => orderOf(a) - orderOf(b))) {
    const field = schema?.get(number);
    const content = field && fieldTree(values, field, depth);
    if (field === undefined || content === undefined) {
      const guesses = values.map((value) => guess(value, depth));
      const isEmpty = guesses.length === 1 && isZero(guesses[0]);
      if (!isEmpty) tree.set(String(number), guesses.length === 1 ? guesses[0] : guesses);
    } else if (field.mark === '^' && content instanceof Map) {
      for (const [name, inlined] of content) tree.set(name, inlined);
    } else if (field.mark !== '' || !isZero(content)) tree.set(field.name, content);
  }
  return tree;
}

/** Returns undefined if the values do not have the field's type. */
function fieldTree(
  values: readonly WireValue[],
  { mark, type }: FieldSchema,
  depth: number,
): Tree | undefined {
  if (mark === '%') return mapTree(values, type, depth);
  if (mark !== '*') return valueTree(values[values.length - 1], type, depth);
  const items = values.map((value) => valueTree(value, type, depth));
  return items.every((item) => item !== undefined) ? items : undefined;
}

function mapTree(
  entries: readonly WireValue[],
  type: FieldSchema['type'],
  depth: number,
): Tree | undefined {
  const map = new Map<string, Tree>();
  for (const entry of entries) {
    const fields = typeof entry === 'bigint' ? undefined : protobufFields(entry);
    if (fields === undefined) return undefined;
    const key = decodeText(bytesAt(fields, 1));
    const value = valueTree(valueAt(fields, 2) ?? EMPTY, type, depth);
    if (key === undefined || value === undefined) return undefined;
    map.set(key, value);
  }
  return map;
}

function valueTree(value: WireValue, type: FieldSchema['type'], depth: number): Tree | undefined {
  if (typeof value === 'bigint') {
    if (type === 'bool') return new Plain(String(value !== 0n));
    return type === 'int' ? new Plain(String(value)) : undefined;
  }
  if (type === '') return stringTree(value);
  if (type === 'bytes') return toBase64(value);
  const fields = depth < DEPTH_MAX ? protobufFields(value) : undefined;
  if (fields === undefined) return undefined;
  if (typeof type === 'number') return messageTree(fields, schemaOfMessage(type), depth + 1);
  return CUSTOM_JSON[type]?.(fields);
}

function guess(value: WireValue, depth: number): Tree {
  if (typeof value === 'bigint') return new Plain(String(value));
  const text = decodeText(value);
  if (text !== undefined && isPrintable(text)) return text;
  const fields = depth < GUESS_DEPTH_MAX ? protobufFields(value) : undefined;
  return fields === undefined ? binaryTree(value) : messageTree(fields, undefined, depth + 1);
}

function isZero(tree: Tree): boolean {
  return tree instanceof Plain ? /^(0|false|null)$/.test(tree.text) : tree === '';
}

function stringTree(bytes: Uint8Array): Tree {
  return decodeText(bytes) ?? binaryTree(bytes);
}

function embeddedJsonTree(bytes: Uint8Array): Tree {
  if (bytes.length === 0) return NULL;
  // The brackets admit a scalar too.
  const list = jsonTree(`[${decodeText(bytes)}]`);
  return Array.isArray(list) && list.length === 1 ? list[0] : stringTree(bytes);
}

/** Go's zero time is an empty message. */
function timeTree(fields: Fields, fraction: string): Tree | undefined {
  if (fields.length === 0) return NULL;
  const date = new Date(Number(integerAt(fields, 1)) * 1000);
  return Number.isNaN(date.getTime()) ? undefined : date.toISOString().replace('.000', fraction);
}

function valueAt(fields: Fields, number: number): WireValue | undefined {
  return fields.findLast((field) => field.number === number)?.value;
}

function bytesAt(fields: Fields, number: number): Uint8Array {
  const value = valueAt(fields, number);
  return value instanceof Uint8Array ? value : EMPTY;
}

function integerAt(fields: Fields, number: number): bigint {
  const value = valueAt(fields, number);
  return typeof value === 'bigint' ? value : 0n;
}
