// Keys, values and events as YAML documents, for `-w yaml`. Any bytes give valid YAML without
// control characters. It is a separate bundle, so that other output formats do not load the decoder.

import type { KeyValue } from '../wire/gen/mvccpb.js';
import { bytesOf, decodeText, latin1Of } from './byte-text.js';
import { jsonTree } from './json-tree.js';
import { managerNames, readKubernetes } from './kubernetes-text.js';
import { diffLines, unifiedDiff } from './line-diff.js';
import { binaryTree, isPrintable, Plain, type Tree, yamlText } from './yaml-writer.js';

export interface YamlOptions {
  /** Keys and values are not decoded, but shown as `\x66\x6f\x6f`. */
  readonly hex: boolean;
  readonly keysOnly?: boolean;
}

export interface KeyEvent {
  /** A deletion has version 0. */
  readonly kv: KeyValue;
  readonly prevKv?: KeyValue | undefined;
  /** Shown instead of the value. */
  readonly diff?: string | undefined;
}

interface DecodedValue {
  readonly tree: Tree;
  /** The names in a Kubernetes object's `managedFields`. */
  readonly managers?: readonly string[];
  /** How kube-apiserver has encrypted it. */
  readonly encrypted?: string;
}

type Fields = Map<string, Tree>;

/** kube-apiserver's prefix: the provider, its version, and the name of the key or KMS plugin. */
const ENCRYPTED = /^k8s:enc:(?:(\w+:v\d+):([!-9;-~]+):)?/;
const ENCRYPTED_PREFIX_BYTES_MAX = 256;
/** This byte rules out most values before their start is converted to text. */
const ENCRYPTED_COLON_AT = 'k8s'.length;
const COLON = 0x3a;

export function keyValueYaml(kv: KeyValue, options: YamlOptions): string {
  return documentOf(fieldsOf(kv, options));
}

export function eventYaml({ kv, prevKv, diff }: KeyEvent, options: YamlOptions): string {
  const type = kv.version === 0 ? 'DELETE' : 'PUT';
  const fields: Fields = new Map([['type', type], ...fieldsOf(kv, options)]);
  if (diff !== undefined) {
    fields.delete('value');
    fields.set('diff', diff && `${diff}\n`);
  }
  if (prevKv !== undefined) fields.set('prev_kv', fieldsOf(prevKv, options));
  return documentOf(fields);
}

/** A document with only the value, which for a Kubernetes object is its manifest. */
export function valueYaml(value: Uint8Array, options: YamlOptions): string {
  const decoded = decode(value, options);
  return `---\n${noteOf(decoded)}${yamlText(decoded.tree)}`;
}

/** A unified diff of two values as they are displayed. Without `before`, all lines are new. */
export function valueDiff(
  { before, after }: { readonly before: Uint8Array | undefined; readonly after: Uint8Array },
  options: YamlOptions,
): string {
  const linesOf = (value: Uint8Array): string => {
    const decoded = decode(value, options);
    const { tree } = decoded;
    return (
      noteOf(decoded) + (typeof tree === 'string' && isPrintable(tree) ? tree : yamlText(tree))
    );
  };
  return unifiedDiff(diffLines(before === undefined ? '' : linesOf(before), linesOf(after)));
}

function documentOf(fields: Fields): string {
  return `---\n${yamlText(fields)}`;
}

function noteOf({ encrypted }: DecodedValue): string {
  return encrypted === undefined ? '' : `# encrypted ${encrypted}\n`;
}

function fieldsOf(kv: KeyValue, options: YamlOptions): Fields {
  const fields: Fields = new Map([['key', keyTree(kv.key, options)]]);
  setNumber(fields, 'create_revision', kv.createRevision);
  setNumber(fields, 'mod_revision', kv.modRevision);
  setNumber(fields, 'version', kv.version);
  if (kv.lease !== 0n) fields.set('lease', kv.lease.toString(16));
  if (kv.version === 0 || options.keysOnly) return fields;
  const { tree, managers = [], encrypted } = decode(kv.value, options);
  if (managers.length > 0) fields.set('field_managers', managers);
  if (encrypted !== undefined) fields.set('encrypted', encrypted);
  return fields.set('value', tree);
}

function keyTree(key: string, options: YamlOptions): Tree {
  return options.hex || /[^\0-\x7f]/.test(key) ? scalarOf(bytesOf(key), options) : key;
}

function setNumber(fields: Fields, name: string, number: number): void {
  if (number !== 0) fields.set(name, new Plain(String(number)));
}

function decode(value: Uint8Array, options: YamlOptions): DecodedValue {
  if (options.hex) return { tree: scalarOf(value, options) };
  const prefix =
    value[ENCRYPTED_COLON_AT] === COLON
      ? ENCRYPTED.exec(latin1Of(value.subarray(0, ENCRYPTED_PREFIX_BYTES_MAX)))
      : null;
  if (prefix !== null) {
    const [, provider, name] = prefix;
    const detail = provider === undefined ? '' : ` with ${provider} (${name})`;
    return {
      tree: binaryTree(value),
      encrypted: `by kube-apiserver${detail}; read it with kubectl`,
    };
  }
  const object = readKubernetes(value);
  if (object !== undefined) return { tree: object.tree, managers: managerNames(object) };
  const scalar = scalarOf(value, options);
  return { tree: (typeof scalar === 'string' && jsonTree(scalar)) || scalar };
}

function scalarOf(bytes: Uint8Array, { hex }: YamlOptions): Tree {
  if (!hex) return decodeText(bytes) ?? binaryTree(bytes);
  return Array.from(bytes, (byte) => `\\x${byte.toString(16).padStart(2, '0')}`).join('');
}
