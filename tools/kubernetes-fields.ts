// Makes src/format/kubernetes-fields.ts: the names of everything that kube-apiserver stores, by
// which the web console and etcdctl read it.
//
//   go mod download -json k8s.io/api@v0.35.0 k8s.io/apimachinery@v0.35.0    # says where they lie
//   node dist/tools/kubernetes-fields.js API_FOLDER APIMACHINERY_FOLDER
//
// The types of fields stand in Kubernetes' own schema (generated.proto), what an absent value means
// in its Go types. What the marks mean is told where they are read:
// src/format/kubernetes-schema.ts.

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from './differential/root.js';

/** By the group in `apiVersion`: what is stored in the version that newer ones are converted to. */
const GROUPS: Readonly<Record<string, string>> = {
  v1: 'core/v1',
  'admissionregistration.k8s.io/v1': 'admissionregistration/v1',
  'apps/v1': 'apps/v1',
  'autoscaling/v2': 'autoscaling/v2',
  'batch/v1': 'batch/v1',
  'certificates.k8s.io/v1': 'certificates/v1',
  'coordination.k8s.io/v1': 'coordination/v1',
  'discovery.k8s.io/v1': 'discovery/v1',
  'flowcontrol.apiserver.k8s.io/v1': 'flowcontrol/v1',
  'networking.k8s.io/v1': 'networking/v1',
  'node.k8s.io/v1': 'node/v1',
  'policy/v1': 'policy/v1',
  'rbac.authorization.k8s.io/v1': 'rbac/v1',
  'scheduling.k8s.io/v1': 'scheduling/v1',
  'storage.k8s.io/v1': 'storage/v1',
};
const NOT_STORED =
  /(Template|TemplateSpec|StatusResult|RangeAllocation|Scale|Eviction|Binding|Review)$/;
const STORED = /^(Cluster)?RoleBinding$/;
/** Messages that are one value to whoever reads them. */
const SCALARS: Readonly<Record<string, string>> = {
  Time: '#time',
  MicroTime: '#time',
  Quantity: '#quantity',
  IntOrString: '#number-or-text',
  FieldsV1: '#json',
};

interface Field {
  readonly number: number;
  readonly name: string;
  readonly marks: string;
  readonly type: string;
}

/** By package and name, such as `core/v1 Pod`. */
type Messages = ReadonlyMap<string, readonly Field[]>;

interface Source {
  /** Name of its package in this program. */
  readonly name: string;
  readonly folder: string;
  readonly goFile: string;
}

function readMessages(sources: readonly Source[]): Messages {
  const messages = new Map<string, readonly Field[]>();
  for (const { name, folder, goFile } of sources) {
    const schema = readFileSync(join(folder, 'generated.proto'), 'utf8').replace(/\/\/.*$/gm, '');
    const types = readFileSync(join(folder, goFile), 'utf8');
    for (const [, message = '', body = ''] of schema.matchAll(/^message (\w+) \{(.*?)^\}/gms)) {
      const go = new RegExp(`^type ${message} struct \\{(.*?)^\\}`, 'ms').exec(types)?.[1] ?? '';
      messages.set(`${name} ${message}`, fieldsOf(name, body, go));
    }
  }
  return messages;
}

function fieldsOf(packageName: string, body: string, go: string): Field[] {
  const pattern = /(optional|repeated|) +(map<string, )?([.\w]+)>? (\w+) = (\d+);/g;
  return [...body.matchAll(pattern)].map(
    ([, label, map, type = '', protoName = '', number = '']) => {
      const tag = new RegExp(`^.*protobuf:"\\w+,${number}[,"].*$`, 'm').exec(go)?.[0] ?? '';
      const [, json = protoName, options = ''] = /json:"(\w*)(,[\w,]*)?"/.exec(tag) ?? [];
      const isPointer = /^\s*\w+\s+\*/.test(tag);
      // An empty text says nothing, unless it could have been left out.
      const isNumber = /^(u?int\d+|bool|double)$/.test(type);
      const isSaid = isPointer || (isNumber && !options.includes('omitempty'));
      const marks = [
        label === 'repeated' && '*',
        map !== undefined && '%',
        options.includes('inline') && '^',
        type === 'bool' && '?',
        isSaid && label !== 'repeated' && map === undefined && '!',
      ];
      return {
        number: Number(number),
        name: json === '' ? protoName : json,
        marks: marks.filter((mark) => mark !== false).join(''),
        type: typeOf(packageName, type),
      };
    },
  );
}

/** `.k8s.io.api.core.v1.Pod` → `core/v1 Pod` */
function typeOf(packageName: string, type: string): string {
  if (!type.startsWith('.')) return `${packageName} ${type}`;
  const parts = type.split('.');
  return `${parts.slice(-3, -1).join('/')} ${parts.at(-1)}`;
}

function tableOf(messages: Messages): string[] {
  const lines: string[] = [];
  const lineOf = new Map<string, number>();
  const refer = (type: string): string => {
    const scalar = SCALARS[type.split(' ')[1] ?? ''];
    const fields = messages.get(type);
    if (scalar !== undefined || fields === undefined) return scalar ?? '';
    const known = lineOf.get(type);
    if (known !== undefined) return `#${known}`;
    // The line is taken first: messages may hold each other.
    const at = lines.push('') - 1;
    lineOf.set(type, at);
    const text = lineText(fields, refer);
    const same = lines.indexOf(text);
    lines[at] = text;
    if (same < 0 || at < lines.length - 1) return `#${at}`;
    // Many are alike: conditions, references.
    lines.pop();
    lineOf.set(type, same);
    return `#${same}`;
  };
  const kinds = [...Object.entries(GROUPS)].flatMap(([group, packageName]) =>
    [...messages]
      .filter(([name, fields]) => name.startsWith(`${packageName} `) && isKind(name, fields))
      .map(([name]) => `${group} ${name.split(' ')[1]}${refer(name)}`),
  );
  return [kinds.join(','), ...lines];
}

/** A number is left out where it follows the one before. */
function lineText(fields: readonly Field[], refer: (type: string) => string): string {
  const texts = fields.map(({ number, name, marks, type }, i) => {
    const isNext = number === (fields[i - 1]?.number ?? 0) + 1;
    return `${isNext ? '' : number}${name}${marks}${refer(type)}`;
  });
  return texts.join(' ');
}

function isKind(name: string, fields: readonly Field[]): boolean {
  const [, kind = ''] = name.split(' ');
  const hasMetadata = fields.some(
    ({ number, type }) => number === 1 && type === 'meta/v1 ObjectMeta',
  );
  return hasMetadata && (!NOT_STORED.test(kind) || STORED.test(kind));
}

const [api = '', machinery = ''] = process.argv.slice(2);
const sources = Object.values(GROUPS).map((name) => {
  return { name, folder: join(api, name), goFile: 'types.go' };
});
const meta = { name: 'meta/v1', folder: join(machinery, 'pkg/apis/meta/v1'), goFile: 'types.go' };
const lines = tableOf(readMessages([...sources, meta]));
const text = `// Made by tools/kubernetes-fields.ts from k8s.io/api v0.35.0: the kinds, then the fields of a
// message in each line. kubernetes-schema.ts tells how they are written.

export const KUBERNETES_FIELDS: readonly string[] = [
${lines.map((line) => `  '${line}',\n`).join('')}];
`;
writeFileSync(join(ROOT, 'src', 'format', 'kubernetes-fields.ts'), text);
