// Objects of Kubernetes as kube-apiserver stores them: protobuf behind the bytes `k8s\0`, read as
// `kubectl get -o yaml` would show them, and without the server of Kubernetes, which may be what is
// broken.
//
// What is defined by users (custom resources) is stored as JSON, and read the same way.
//
// Who has changed an object last, and when, is the one thing that etcd itself never knows. The
// object tells it in `managedFields`, which are left out of the text.

import { decodeText, toBase64 } from './byte-text.js';
import { jsonTree } from './json-tree.js';
import {
  type FieldName,
  type FieldNames,
  namesOfKind,
  namesOfMessage,
} from './kubernetes-schema.js';
import { type ProtobufField, protobufFields } from './protobuf-fields.js';
import { type Names, Plain, type Tree, yamlText } from './yaml-writer.js';

export interface KubernetesObject {
  readonly kind: string;
  readonly tree: Names;
  readonly text: string;
  readonly writer: Writer | undefined;
}

export interface Writer {
  readonly name: string;
  /** As Kubernetes writes times. */
  readonly time: string;
}

const MAGIC = [0x6b, 0x38, 0x73, 0];
const JSON_START = 0x7b;
/** As large as an object of Kubernetes can be, and more. */
const JSON_BYTES_MAX = 4_194_304;
/** Of the envelope. */
const TYPE = 1;
const OBJECT = 2;
const UNPRINTABLE = /[\0-\x08\x0b\x0c\x0e-\x1f\x7f]/;
const DEPTH_MAX = 60;

/** undefined: it is something else. */
export function readKubernetes(value: Uint8Array): KubernetesObject | undefined {
  if (MAGIC.every((byte, i) => value[i] === byte)) return readProtobuf(value);
  const isJson = value[0] === JSON_START && value.length <= JSON_BYTES_MAX;
  return isJson ? readJson(decodeText(value) ?? '') : undefined;
}

function readJson(text: string): KubernetesObject | undefined {
  if (!text.includes('"apiVersion"') || !text.includes('"kind"')) return undefined;
  const tree = jsonTree(text);
  return tree instanceof Map ? objectOf(tree) : undefined;
}

function objectOf(tree: Names): KubernetesObject | undefined {
  const [apiVersion, kind] = [tree.get('apiVersion'), tree.get('kind')];
  if (typeof apiVersion !== 'string' || typeof kind !== 'string') return undefined;
  return {
    kind,
    tree,
    writer: takeWriter(tree),
    // Lists need only the kind and the writer.
    get text() {
      return yamlText(tree);
    },
  };
}

function readProtobuf(value: Uint8Array): KubernetesObject | undefined {
  const envelope = protobufFields(value.subarray(MAGIC.length)) ?? [];
  const partOf = (fields: readonly ProtobufField[], number: number): Uint8Array | undefined => {
    const part = fields.find((field) => field.number === number)?.value;
    return part instanceof Uint8Array ? part : undefined;
  };
  const type = protobufFields(partOf(envelope, TYPE) ?? new Uint8Array()) ?? [];
  const [apiVersion, kind] = [1, 2].map((number) =>
    decodeText(partOf(type, number) ?? new Uint8Array()),
  );
  const fields = protobufFields(partOf(envelope, OBJECT) ?? new Uint8Array());
  if (!apiVersion || !kind || fields === undefined) return undefined;
  const names = namesOfKind(apiVersion, kind);
  const head: [string, Tree][] = [
    ['apiVersion', apiVersion],
    ['kind', kind],
  ];
  return objectOf(new Map([...head, ...messageTree(fields, names, 0)]));
}

/** Takes `managedFields` out of an object; who is the last in them. */
function takeWriter(object: Names): Writer | undefined {
  const metadata = object.get('metadata');
  if (!(metadata instanceof Map)) return undefined;
  const managers: Names[] = [metadata.get('managedFields')]
    .flat()
    .filter((one) => one instanceof Map);
  metadata.delete('managedFields');
  const writers = managers.map((manager): Writer => {
    const textOf = (name: string): string => {
      const text = manager.get(name);
      return text instanceof Plain ? text.text : String(text ?? '');
    };
    return { name: textOf('manager'), time: textOf('time') };
  });
  return writers.reduce<Writer | undefined>(
    (last, one) => (last === undefined || one.time >= last.time ? one : last),
    undefined,
  );
}

function messageTree(
  fields: readonly ProtobufField[],
  names: FieldNames | undefined,
  depth: number,
): Map<string, Tree> {
  const tree = new Map<string, Tree>();
  // In the order of the description, as YAML has them; what is not in it comes last.
  const order = [...(names?.keys() ?? [])];
  const placeOf = ({ number }: ProtobufField): number => {
    const place = order.indexOf(number);
    return place < 0 ? order.length : place;
  };
  for (const { number, value } of fields.toSorted((a, b) => placeOf(a) - placeOf(b))) {
    const field = names?.get(number) ?? { name: String(number), marks: '', type: '' };
    const one = valueTree(value, field, depth + 1);
    if (field.marks.includes('^') && one instanceof Map) for (const [k, v] of one) tree.set(k, v);
    else if (field.marks.includes('%')) addToMap(tree, field, value);
    else if (field.marks.includes('*')) {
      const items = (tree.get(field.name) ?? []) as Tree[];
      items.push(one);
      tree.set(field.name, items);
    } else if (field.marks.includes('!') || !isNothing(one)) tree.set(field.name, one);
  }
  return tree;
}

function addToMap(tree: Map<string, Tree>, field: FieldName, entry: bigint | Uint8Array): void {
  const parts = entry instanceof Uint8Array ? protobufFields(entry) : undefined;
  const [name, value] = [1, 2].map(
    (number) => parts?.find((part) => part.number === number)?.value,
  );
  const map = (tree.get(field.name) ?? new Map()) as Map<string, Tree>;
  const key = name instanceof Uint8Array ? (decodeText(name) ?? '') : '';
  map.set(key, valueTree(value ?? new Uint8Array(), { ...field, marks: '' }, 0));
  tree.set(field.name, map);
}

function isNothing(tree: Tree): boolean {
  if (tree instanceof Plain) return /^(0|false|null)$/.test(tree.text);
  return tree === '' || (tree instanceof Map && tree.size === 0);
}

function valueTree(value: bigint | Uint8Array, { marks, type }: FieldName, depth: number): Tree {
  if (typeof value === 'bigint') {
    return new Plain(marks.includes('?') ? String(value !== 0n) : String(value));
  }
  if (type !== '' && !/^\d/.test(type)) return specialTree(type, protobufFields(value) ?? []);
  const names = namesOfMessage(type);
  const text = names === undefined ? printable(value) : undefined;
  if (text !== undefined) return text;
  const fields = depth < DEPTH_MAX ? protobufFields(value) : undefined;
  if (fields !== undefined) return messageTree(fields, names, depth);
  return new Plain(`!!binary ${toBase64(value)}`);
}

function printable(value: Uint8Array): string | undefined {
  const text = decodeText(value);
  return text === undefined || UNPRINTABLE.test(text) ? undefined : text;
}

/** A message that is one value. */
function specialTree(type: string, fields: readonly ProtobufField[]): Tree {
  const partOf = (number: number): bigint | Uint8Array | undefined =>
    fields.find((field) => field.number === number)?.value;
  const numberOf = (number: number): number => Number(partOf(number) ?? 0);
  const textOf = (number: number): string => {
    const part = partOf(number);
    return part instanceof Uint8Array ? (printable(part) ?? '') : '';
  };
  if (type === 'time') {
    return new Plain(fields.length === 0 ? 'null' : timeText(numberOf(1), numberOf(2)));
  }
  if (type === 'number-or-text')
    return numberOf(1) === 0 ? new Plain(String(numberOf(2))) : textOf(3);
  return textOf(1);
}

function timeText(seconds: number, nanoseconds: number): string {
  const whole = new Date(seconds * 1000);
  if (Number.isNaN(whole.getTime())) return 'null';
  const text = whole.toISOString().replace(/\.000Z$/, '');
  return nanoseconds === 0
    ? `${text}Z`
    : `${text}.${String(nanoseconds).padStart(9, '0').slice(0, 6)}Z`;
}
