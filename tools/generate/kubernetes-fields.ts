// Generates src/format/kubernetes-fields.ts, the table by which the console and the programs decode
// Kubernetes objects. It needs Go, to download the modules:
//
//   node dist/tools/generate/kubernetes-fields.js
//
// Field numbers and types come from each package's generated.proto. JSON names, inlining and the
// omission of zero values come from its Go types. src/format/kubernetes-schema.ts has the notation.

import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { KUBERNETES_VERSIONS, kubernetesModule } from '../../test/harness/kubernetes-modules.js';
import { ROOT } from '../differential/root.js';

const META = 'k8s.io.apimachinery.pkg.apis.meta.v1';
/** The notation of protobuf's scalar types. */
const SCALARS: Readonly<Record<string, string>> = {
  string: '',
  bytes: '#bytes',
  bool: '#bool',
  int32: '#int',
  int64: '#int',
};
/** Messages that have their own JSON encoding. */
const CUSTOM_JSON: Readonly<Record<string, string>> = {
  Time: '#time',
  MicroTime: '#microtime',
  Quantity: '#quantity',
  IntOrString: '#int-or-string',
  FieldsV1: '#json',
  RawExtension: '#json',
};

interface Field {
  readonly number: number;
  readonly name: string;
  readonly marks: string;
  /** A scalar type, or the full name of a message. */
  readonly type: string;
}

interface Message {
  /** Undefined unless the message is a kind. */
  readonly apiVersion: string | undefined;
  /** Its Go type is `[]string`. */
  readonly isStringList: boolean;
  /** Throws if a field has no Go declaration, so only messages that a kind uses are read. */
  readonly readFields: () => Field[];
}

/** By full name, such as `k8s.io.api.core.v1.Pod`. */
type Messages = ReadonlyMap<string, Message>;

function readMessages(version: string): Messages {
  const api = kubernetesModule('api', version);
  const folders = readdirSync(api, { recursive: true, encoding: 'utf8' })
    .filter((path) => path.endsWith('generated.proto'))
    .map((path) => join(api, dirname(path)))
    .sort();
  const meta = join(kubernetesModule('apimachinery', version), 'pkg/apis/meta/v1');
  return new Map([meta, ...folders].flatMap(readPackage));
}

/** Adds the messages and fields that a later release has removed, which clusters still store. */
function withOlder(newer: Messages, older: Messages): Messages {
  const merged = new Map(newer);
  for (const [name, old] of older) {
    const current = newer.get(name);
    const readFields = (): Field[] => {
      const fields = current?.readFields() ?? [];
      const numbers = new Set(fields.map(({ number }) => number));
      return [...fields, ...old.readFields().filter(({ number }) => !numbers.has(number))];
    };
    merged.set(name, { ...(current ?? old), readFields });
  }
  return merged;
}

function readSource(path: string): string {
  return readFileSync(path, 'utf8').replace(/^\s*(\/\/[^\n]*|\/\*.*?\*\/)/gms, '');
}

function readGo(folder: string): string {
  return readdirSync(folder)
    .filter((name) => name.endsWith('.go') && !/_test|generated/.test(name))
    .map((name) => readSource(join(folder, name)))
    .join('\n');
}

/** The body of a Go struct. An older API version may define it as the type of that name in v1. */
function structOf(name: string, { go, folder }: { go: string; folder: string }): string {
  const isOfV1 = new RegExp(`^type ${name} (= )?\\w*v1\\.${name}$`, 'm').test(go);
  const source = isOfV1 ? readGo(join(folder, '..', 'v1')) : go;
  return new RegExp(`^type ${name} struct \\{(.*?)^\\}`, 'ms').exec(source)?.[1] ?? '';
}

function readPackage(folder: string): [string, Message][] {
  const proto = readSource(join(folder, 'generated.proto'));
  const go = readGo(folder);
  const packageName = /^package ([\w.]+);/m.exec(proto)?.[1] ?? '';
  // The kinds of the meta package, such as Status, are registered in the core group.
  const group = packageName === META ? '' : /^const GroupName = "(.*)"/m.exec(go)?.[1];
  if (group === undefined) throw new Error(`${folder} has no GroupName`);
  const apiVersion = `${group && `${group}/`}${packageName.split('.').at(-1)}`;
  return Array.from(proto.matchAll(/^message (\w+) \{(.*?)^\}/gms), ([, name = '', body = '']) => {
    const struct = structOf(name, { go, folder });
    const isKind = /^\s*(\w+\.)?TypeMeta\s/m.test(struct) || name === 'WatchEvent';
    const isStringList = go.includes(`\ntype ${name} []string`);
    const message = {
      apiVersion: isKind && !name.endsWith('List') ? apiVersion : undefined,
      isStringList,
      readFields: () => fieldsOf({ packageName, body, struct }),
    };
    return [`${packageName}.${name}`, message];
  });
}

function fieldsOf(source: { packageName: string; body: string; struct: string }): Field[] {
  const { packageName, body, struct } = source;
  const pattern = /(optional |repeated |map<[.\w]+, )([.\w]+)>? (\w+) = (\d+)/g;
  return Array.from(body.matchAll(pattern), ([, label = '', type = '', name = '', number = '']) => {
    const line =
      new RegExp(`^.*protobuf:"\\w+,${number}[,"].*$`, 'm').exec(struct)?.[0] ??
      new RegExp(`^\\s*${name}\\s.*$`, 'im').exec(struct)?.[0];
    if (line === undefined) throw new Error(`no Go field for ${name} in ${packageName}:${body}`);
    const isScalar = /^[a-z]/.test(type);
    const isLocal = !isScalar && !type.startsWith('.');
    return {
      number: Number(number),
      name: /json:"([^,"]+)/.exec(line)?.[1] ?? name,
      marks: label === 'optional ' ? marksOf(line, isScalar) : label === 'repeated ' ? '*' : '%',
      type: isLocal ? `${packageName}.${type}` : type.replace(/^\./, ''),
    };
  });
}

/** Follows the rules of encoding/json for the Go field that `line` declares. */
function marksOf(line: string, isScalar: boolean): string {
  if (/json:"[,"]/.test(line)) return '^';
  const isPointer = /^\s*\w+\s+\*/.test(line);
  const omitsZero = line.includes(',omitzero') || (isScalar && line.includes(',omitempty'));
  return isPointer || !omitsZero ? '!' : '';
}

function tableOf(messages: Messages): { kinds: string[]; lines: string[] } {
  const lines: string[] = [];
  const indexes = new Map<string, number>();
  const inProgress = new Set<string>();
  const refer = (type: string): string => {
    const known = SCALARS[type] ?? CUSTOM_JSON[shortName(type)];
    if (known !== undefined) return known;
    const message = messages.get(type);
    if (message === undefined) throw new Error(`the decoder does not support the type ${type}`);
    if (message.isStringList) return '#strings';
    if (!indexes.has(type)) {
      // A message that contains itself needs its index before its text.
      if (inProgress.has(type)) indexes.set(type, lines.push('') - 1);
      else addLine(type, message);
    }
    return `#${indexes.get(type)}`;
  };
  const addLine = (type: string, message: Message): void => {
    inProgress.add(type);
    const text = lineText(message.readFields(), refer);
    // Equal messages share a line, as most versions of a kind do. An empty line may be reserved.
    const same = text === '' ? -1 : lines.indexOf(text);
    const index = indexes.get(type) ?? (same < 0 ? lines.length : same);
    lines[index] = text;
    indexes.set(type, index);
  };
  const kinds = new Map<string, string>();
  for (const [type, { apiVersion }] of messages) {
    if (apiVersion === undefined) continue;
    const head = kinds.get(apiVersion) ?? apiVersion;
    kinds.set(apiVersion, `${head} ${shortName(type)}${refer(type)}`);
  }
  return { kinds: [...kinds.values()], lines };
}

function shortName(type: string): string {
  return type.slice(type.lastIndexOf('.') + 1);
}

/** A number is omitted where it follows the previous one. */
function lineText(fields: readonly Field[], refer: (type: string) => string): string {
  const texts = fields.map(({ number, name, marks, type }, i) => {
    const isNext = number === (fields[i - 1]?.number ?? 0) + 1;
    return `${isNext ? '' : number}${name}${marks}${refer(type)}`;
  });
  return texts.join(' ');
}

function arrayText(name: string, items: readonly string[]): string {
  return `export const ${name}: readonly string[] = [\n${items.map((item) => `  '${item}',\n`).join('')}];\n`;
}

const { kinds, lines } = tableOf(KUBERNETES_VERSIONS.map(readMessages).reduce(withOlder));
const text = `// Generated by tools/generate/kubernetes-fields.ts from k8s.io/api ${KUBERNETES_VERSIONS.at(-1)} to ${KUBERNETES_VERSIONS[0]}.
// kubernetes-schema.ts describes the notation.

${arrayText('KUBERNETES_KINDS', kinds)}
${arrayText('KUBERNETES_MESSAGES', lines)}`;
writeFileSync(join(ROOT, 'src', 'format', 'kubernetes-fields.ts'), text);
