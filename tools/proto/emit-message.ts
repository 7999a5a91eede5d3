// Writes the straight-line TypeScript of one message: interface, defaults, size, write and merge.
//
// Everything that depends on a field's type is decided here, so that the generated code holds no
// tables and no branches on types. Fields are written last first (see Writer in wire/protobuf.ts).

import type { FieldSchema, MessageSchema } from './schema.js';
import { camel, typeName } from './names.js';

/** A field with all that the templates below need. */
interface Field {
  readonly schema: FieldSchema;
  readonly property: string;
  readonly tsType: string; // of one element
  readonly fullType: string; // of the property
  readonly initial: string;
  readonly tag: number;
  readonly wireType: number;
  readonly read: string; // expression that reads one element
  readonly packed: boolean;
  readonly presenceBit: number; // 0 unless presence is kept in bits
  readonly oneofArms: readonly string[]; // the other arms of its oneof
}

export type ImportSink = (fullTypeName: string, symbols: readonly string[]) => void;

/** All declarations of a message. `needs` is told which symbols of other messages are used. */
export function emitMessage(message: MessageSchema, needs: ImportSink): string[] {
  const fields = fieldsOf(message);
  for (const field of fields) {
    const type = field.schema.mapValue ?? field.schema.type;
    if (field.schema.typeKind !== 'message' && field.schema.typeKind !== 'map') continue;
    const name = localName(type);
    needs(type, [`type ${name}`, `new${name}`, `size${name}`, `prepend${name}`, `merge${name}`]);
  }
  const name = typeName(message.name);
  return [
    ...emitInterface(name, fields),
    ...emitNew(name, fields),
    ...emitSize(name, fields),
    ...emitPrepend(name, fields),
    ...emitDoors(name),
    ...emitMerge(name, fields),
  ];
}

function fieldsOf(message: MessageSchema): Field[] {
  return inWireOrder(message.fields).map((schema) => {
    const others = message.fields.filter((each) => each.oneof !== undefined && each !== schema);
    const arms = schema.oneof === undefined ? [] : others.map((each) => camel(each.name));
    return fieldOf({ schema, oneofArms: arms, syntax: message.syntax });
  });
}

/** Go writes fields in ascending order, but those of a oneof behind all others. */
function inWireOrder(fields: readonly FieldSchema[]): FieldSchema[] {
  const late = (field: FieldSchema): number => (field.oneof === undefined ? 0 : 1);
  return [...fields].sort((a, b) => late(a) - late(b) || a.number - b.number);
}

function fieldOf(of: { schema: FieldSchema; oneofArms: readonly string[]; syntax: string }): Field {
  const { schema } = of;
  const tsType = elementType(schema);
  const absent = isAbsentUndefined(schema);
  const wireType = wireTypeOf(schema);
  return {
    schema,
    property: camel(schema.name),
    tsType,
    fullType: schema.repeated ? `${tsType}[]` : absent ? `${tsType} | undefined` : tsType,
    initial: schema.repeated
      ? '[]'
      : schema.typeKind === 'map'
        ? 'new Map()'
        : absent
          ? 'undefined'
          : initialOf(tsType),
    tag: schema.number * 8 + wireType,
    wireType,
    read: readerOf(schema, of.syntax),
    packed: schema.repeated && wireType === 0 && of.syntax === 'proto3',
    presenceBit: schema.presenceBit,
    oneofArms: of.oneofArms,
  };
}

function isAbsentUndefined(schema: FieldSchema): boolean {
  if (schema.repeated || schema.typeKind === 'map') return false;
  if (schema.typeKind === 'message') return true;
  return schema.presence === 'optional' || schema.presence === 'oneof';
}

export function localName(fullName: string): string {
  return typeName(fullName.slice(fullName.lastIndexOf('.') + 1));
}

function elementType(schema: FieldSchema): string {
  if (schema.typeKind === 'map') return `Map<string, ${localName(schema.mapValue ?? '')}>`;
  if (schema.typeKind === 'message') return localName(schema.type);
  if (schema.typeKind === 'enum') return 'number';
  if (schema.kind === 'identity') return 'bigint';
  if (schema.kind === 'key' || schema.type === 'string') return 'string';
  if (schema.type === 'bytes') return 'Uint8Array';
  return schema.type === 'bool' ? 'boolean' : 'number';
}

function initialOf(tsType: string): string {
  if (tsType === 'bigint') return '0n';
  if (tsType === 'string') return "''";
  if (tsType === 'Uint8Array') return 'EMPTY_BYTES';
  return tsType === 'boolean' ? 'false' : '0';
}

function wireTypeOf(schema: FieldSchema): number {
  if (schema.type === 'fixed64') return 1;
  if (schema.type === 'fixed32') return 5;
  if (schema.typeKind === 'message' || schema.typeKind === 'map') return 2;
  return schema.type === 'string' || schema.type === 'bytes' ? 2 : 0;
}

/** Numbers that are not written as varints. */
function isFixed({ type }: FieldSchema): boolean {
  return type === 'fixed32' || type === 'fixed64';
}

function readerOf(schema: FieldSchema, syntax: string): string {
  if (schema.typeKind === 'enum' || schema.type === 'int32') return 'r.int32()';
  if (schema.type === 'bool') return 'r.bool()';
  if (schema.type === 'uint32') return 'r.uint32()';
  if (isFixed(schema)) return `r.${schema.type}()`;
  if (schema.type === 'bytes') return schema.kind === 'key' ? 'r.key()' : 'r.view()';
  if (schema.type === 'string') return syntax === 'proto3' ? 'r.text()' : 'r.uncheckedText()';
  if (schema.kind === 'identity') return schema.type === 'int64' ? 'r.int64()' : 'r.uint64()';
  if (schema.kind === 'index') return 'r.index()';
  return schema.type === 'int64' ? 'r.counter()' : 'r.unsignedCounter()';
}

// ---- interface and defaults

function optionalMark({ schema }: Field): string {
  return schema.isAdded ? '?' : '';
}

function storedValue({ schema, property, initial }: Field): string {
  return schema.isAdded ? `(m.${property} ?? ${initial})` : `m.${property}`;
}

function emitInterface(name: string, fields: readonly Field[]): string[] {
  const lines = fields.map(
    (field) => `  ${field.property}${optionalMark(field)}: ${field.fullType};`,
  );
  if (fields.some((field) => field.presenceBit !== 0)) lines.push('  presence: number;');
  return [`export interface ${name} {`, ...lines, '}', ''];
}

function emitNew(name: string, fields: readonly Field[]): string[] {
  const bits = fields.filter((field) => field.presenceBit !== 0);
  const blank = fields.map((field) => `      ${field.property}: ${field.initial},`);
  const given = fields.map((field) =>
    field.initial === 'undefined'
      ? `    ${field.property}: init.${field.property},`
      : `    ${field.property}: init.${field.property} ?? ${field.initial},`,
  );
  if (bits.length > 0) {
    blank.push('      presence: 0,');
    given.push('    presence:', '      init.presence ??');
    const each = bits.map(
      (field) => `(init.${field.property} !== undefined ? ${field.presenceBit} : 0)`,
    );
    given.push(`      (${each.join(' |\n        ')}),`);
  }
  if (fields.length === 0) {
    return [
      `export function new${name}(_init?: Partial<${name}>): ${name} {`,
      '  return {};',
      '}',
      '',
    ];
  }
  return [
    `export function new${name}(init?: Partial<${name}>): ${name} {`,
    '  if (init === undefined) {',
    '    return {',
    ...blank,
    '    };',
    '  }',
    '  return {',
    ...given,
    '  };',
    '}',
    '',
  ];
}

// ---- size

/** Condition under which a singular field is written; undefined: always. */
function presentWhen(field: Field): string | undefined {
  const value = storedValue(field);
  if (field.initial === 'undefined') return `${value} !== undefined`;
  if (field.schema.presence === 'always') return undefined;
  const set = notDefault(field, value);
  if (field.presenceBit === 0) return set;
  return `${set} || (m.presence & ${field.presenceBit}) !== 0`;
}

function notDefault(field: Field, value: string): string {
  if (field.tsType === 'boolean') return value;
  if (field.tsType === 'bigint') return `${value} !== 0n`;
  if (field.tsType === 'string' || field.tsType === 'Uint8Array') return `${value}.length !== 0`;
  return `${value} !== 0`;
}

function sizeExpression(field: Field, value: string): string {
  const { schema } = field;
  if (schema.typeKind === 'message') return `sizeBlock(size${field.tsType}(${value}))`;
  if (field.tsType === 'boolean') return '1';
  if (isFixed(schema)) return schema.type === 'fixed64' ? '8' : '4';
  if (field.tsType === 'bigint') return `sizeIdentity(${value})`;
  if (schema.type === 'string') return `sizeBlock(sizeText(${value}))`;
  if (schema.type === 'bytes') return `sizeBlock(${value}.length)`;
  return `sizeVarint(${value})`;
}

function tagSize(field: Field): number {
  let sizeBytes = 1;
  for (let rest = field.tag; rest >= 128; rest = Math.floor(rest / 128)) sizeBytes++;
  return sizeBytes;
}

function emitSize(name: string, fields: readonly Field[]): string[] {
  if (fields.length === 0) {
    return [`export function size${name}(_m: ${name}): number {`, '  return 0;', '}', ''];
  }
  const lines: string[] = [];
  for (const field of fields) lines.push(...emitFieldSize(field));
  return [
    `export function size${name}(m: ${name}): number {`,
    '  let n = 0;',
    ...lines,
    '  return n;',
    '}',
    '',
  ];
}

function emitFieldSize(field: Field): string[] {
  const { property, schema } = field;
  if (schema.typeKind === 'map') {
    const value = localName(schema.mapValue ?? '');
    const entry = `2 + sizeBlock(sizeText(key)) + sizeBlock(size${value}(value))`;
    return [
      `  for (const [key, value] of m.${property}) {`,
      `    n += ${tagSize(field)} + sizeBlock(${entry});`,
      '  }',
    ];
  }
  if (field.packed) {
    return [
      `  if (m.${property}.length !== 0) {`,
      '    let packed = 0;',
      `    for (const value of m.${property}) packed += ${sizeExpression(field, 'value')};`,
      `    n += ${tagSize(field)} + sizeBlock(packed);`,
      '  }',
    ];
  }
  if (schema.repeated) {
    const one = sizeExpression(field, `(${storedValue(field)}[i] as ${field.tsType})`);
    return [
      `  for (let i = 0; i < ${storedValue(field)}.length; i++) {`,
      `    n += ${tagSize(field)} + ${one};`,
      '  }',
    ];
  }
  const add = `n += ${tagSize(field)} + ${sizeExpression(field, storedValue(field))};`;
  const when = presentWhen(field);
  return [when === undefined ? `  ${add}` : `  if (${when}) ${add}`];
}

// ---- write

function emitPrepend(name: string, fields: readonly Field[]): string[] {
  if (fields.length === 0) {
    return [`export function prepend${name}(_m: ${name}, _w: Writer): void {}`, ''];
  }
  const lines: string[] = [];
  for (const field of [...fields].reverse()) lines.push(...emitFieldPrepend(field));
  return [`export function prepend${name}(m: ${name}, w: Writer): void {`, ...lines, '}', ''];
}

function writeTag(tag: number): string {
  return tag < 128 ? `w.byte(${tag});` : `w.varint(${tag});`;
}

function writeValue(field: Field, value: string): string[] {
  const { schema } = field;
  if (schema.typeKind === 'message') {
    return ['const end = w.at;', `prepend${field.tsType}(${value}, w);`, 'w.varint(end - w.at);'];
  }
  if (field.tsType === 'boolean') return [`w.byte(${value} ? 1 : 0);`];
  if (isFixed(schema)) return [`w.${schema.type}(${value});`];
  if (field.tsType === 'bigint') return [`w.identity(${value});`];
  if (schema.type === 'string') return [`w.text(${value});`];
  if (schema.type === 'bytes') return [`w.${schema.kind === 'key' ? 'key' : 'block'}(${value});`];
  return [`w.varint(${value});`];
}

function emitFieldPrepend(field: Field): string[] {
  const { property, schema } = field;
  if (schema.typeKind === 'map') return emitMapPrepend(field);
  if (schema.repeated) {
    const backwards = `for (let i = ${storedValue(field)}.length - 1; i >= 0; i--) {`;
    const value = `${storedValue(field)}[i] as ${field.tsType}`;
    const body = writeValue(field, value);
    if (field.packed) {
      return [
        `  if (m.${property}.length !== 0) {`,
        '    const end = w.at;',
        `    ${backwards} ${body.join(' ')} }`,
        '    w.varint(end - w.at);',
        `    ${writeTag(field.schema.number * 8 + 2)}`,
        '  }',
      ];
    }
    return [
      `  ${backwards}`,
      ...[...body, writeTag(field.tag)].map((line) => `    ${line}`),
      '  }',
    ];
  }
  const body = [...writeValue(field, storedValue(field)), writeTag(field.tag)];
  const when = presentWhen(field);
  if (when === undefined) return body.map((line) => `  ${line}`);
  return [`  if (${when}) {`, ...body.map((line) => `    ${line}`), '  }'];
}

function emitMapPrepend(field: Field): string[] {
  const value = localName(field.schema.mapValue ?? '');
  return [
    `  for (const [key, value] of [...m.${field.property}].reverse()) {`,
    '    const entryEnd = w.at;',
    `    prepend${value}(value, w);`,
    '    w.varint(entryEnd - w.at);',
    '    w.byte(18);',
    '    w.text(key);',
    '    w.byte(10);',
    '    w.varint(entryEnd - w.at);',
    `    ${writeTag(field.tag)}`,
    '  }',
  ];
}

function emitDoors(name: string): string[] {
  return [
    `export function encode${name}(m: ${name}, arena?: Arena): Uint8Array {`,
    `  const w = writerOf(size${name}(m), arena);`,
    `  prepend${name}(m, w);`,
    '  return written(w);',
    '}',
    '',
    `export function write${name}(m: ${name}, w: Writer): void {`,
    `  const end = w.at + size${name}(m);`,
    '  w.at = end;',
    `  prepend${name}(m, w);`,
    '  w.at = end;',
    '}',
    '',
    `export function decode${name}(bytes: Uint8Array): ${name} {`,
    `  const m = new${name}();`,
    `  merge${name}(m, new Reader(bytes));`,
    '  return m;',
    '}',
    '',
  ];
}

// ---- read

function emitMerge(name: string, fields: readonly Field[]): string[] {
  const parameter = fields.length === 0 ? '_m' : 'm';
  const head = [
    `export function merge${name}(${parameter}: ${name}, r: Reader): void {`,
    '  while (r.at < r.end) {',
    '    const tag = r.tag();',
  ];
  if (fields.length === 0) return [...head, '    r.skip(tag);', '  }', '}', ''];
  const cases: string[] = [];
  for (const field of fields) cases.push(...emitCase(field));
  return [
    ...head,
    '    switch (tag) {',
    ...cases,
    '      default:',
    '        r.skip(tag);',
    '    }',
    '  }',
    '}',
    '',
  ];
}

function emitCase(field: Field): string[] {
  const { schema } = field;
  const body = caseBody(field).map((line) => `        ${line}`);
  const lines = [`      case ${field.tag}: {`, ...body, '        break;', '      }'];
  if (schema.repeated && field.wireType === 0) {
    const tag = schema.number * 8 + 2;
    lines.push(
      `      case ${tag}: {`,
      '        const sizeBytes = r.length();',
      '        const end = r.end;',
      '        r.end = r.at + sizeBytes;',
      `        while (r.at < r.end) m.${field.property}.push(${field.read});`,
      '        r.end = end;',
      '        break;',
      '      }',
    );
  }
  return lines;
}

function caseBody(field: Field): string[] {
  const { schema, property, tsType } = field;
  const clear = field.oneofArms.map((arm) => `m.${arm} = undefined;`);
  if (schema.typeKind === 'map') return mapCaseBody(field);
  if (schema.typeKind === 'message' && schema.repeated) {
    return [
      `const value = new${tsType}();`,
      'const end = r.open();',
      `merge${tsType}(value, r);`,
      'r.close(end);',
      `m.${property}.push(value);`,
    ];
  }
  if (schema.typeKind === 'message') {
    return [
      'const end = r.open();',
      ...clear,
      `const value = m.${property} ?? new${tsType}();`,
      `m.${property} = value;`,
      `merge${tsType}(value, r);`,
      'r.close(end);',
    ];
  }
  if (schema.repeated) return [`m.${property}${optionalMark(field)}.push(${field.read});`];
  const lines = [...clear, `m.${property} = ${field.read};`];
  if (field.presenceBit !== 0) lines.push(`m.presence |= ${field.presenceBit};`);
  return lines;
}

/** A map entry is a message {1 key, 2 value}; what is missing has its default, the last wins. */
function mapCaseBody(field: Field): string[] {
  const value = localName(field.schema.mapValue ?? '');
  return [
    'const end = r.open();',
    "let key = '';",
    `const value = new${value}();`,
    'while (r.at < r.end) {',
    '  const entryTag = r.tag();',
    '  if (entryTag === 10) key = r.text();',
    '  else if (entryTag === 18) {',
    '    const entryEnd = r.open();',
    `    merge${value}(value, r);`,
    '    r.close(entryEnd);',
    '  } else r.skip(entryTag);',
    '}',
    'r.close(end);',
    `m.${field.property}.set(key, value);`,
  ];
}
