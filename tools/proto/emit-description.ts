// Writes what a program can ask about a message or an enum at run time (see wire/description.ts).

import type { EnumSchema, FieldSchema, MessageSchema, Schema } from './schema.js';
import { type ImportSink, localName } from './emit-message.js';
import { camel, jsonName, typeName, valueName } from './names.js';

export function emitEnum(schema: EnumSchema): string[] {
  const short = schema.values.map(
    (value) => `  ${valueName(value.name, schema.prefix)}: ${value.number},`,
  );
  const rows = schema.values.map(
    (value) =>
      `    { name: '${value.name}', number: ${value.number}, since: ${quoted(value.since)} },`,
  );
  return [
    `export const ${schema.tsName} = {`,
    ...short,
    '} as const;',
    '',
    `export const ${schema.tsName}Description: EnumDescription = {`,
    `  name: '${schema.fullName}',`,
    `  since: ${quoted(schema.since)},`,
    '  values: [',
    ...rows,
    '  ],',
    '};',
    '',
  ];
}

export function emitDescription(
  message: MessageSchema,
  schema: Schema,
  needs: ImportSink,
): string[] {
  const name = typeName(message.name);
  const rows: string[] = [];
  for (const field of message.fields) rows.push(...emitField(field, schema, needs));
  return [
    `export const ${name}Description: DescriptionOf<${name}> = /* @__PURE__ */ describeMessage({`,
    `  name: '${message.package}.${message.name}',`,
    `  syntax: '${message.syntax}',`,
    `  since: ${quoted(message.since)},`,
    `  create: new${name},`,
    `  encode: encode${name},`,
    `  decode: decode${name},`,
    rows.length === 0 ? '  fields: () => [],' : '  fields: () => [',
    ...rows,
    ...(rows.length === 0 ? [] : ['  ],']),
    '});',
    '',
  ];
}

function emitField(field: FieldSchema, schema: Schema, needs: ImportSink): string[] {
  const isMessage = field.typeKind === 'message' || field.typeKind === 'map';
  const target = field.mapValue ?? field.type;
  let message = 'undefined';
  let enumeration = 'undefined';
  if (isMessage) {
    message = `() => ${localName(target)}Description`;
    needs(target, [`${localName(target)}Description`]);
  } else if (field.typeKind === 'enum') {
    const found = schema.enums.find((each) => each.fullName === field.type);
    if (found === undefined) throw new Error(`unknown enum ${field.type}`);
    enumeration = `${found.tsName}Description`;
  }
  return [
    '    {',
    `      number: ${field.number},`,
    `      name: '${field.name}',`,
    `      jsonName: '${jsonName(field.name)}',`,
    `      property: '${camel(field.name)}',`,
    `      type: '${field.typeKind === 'scalar' ? field.type : field.typeKind}',`,
    `      kind: '${field.kind}',`,
    `      repeated: ${field.repeated},`,
    `      presence: '${field.presence}',`,
    `      presenceBit: ${field.presenceBit},`,
    `      oneof: ${quoted(field.oneof)},`,
    `      message: ${message},`,
    `      enumeration: ${enumeration},`,
    `      since: ${quoted(field.since)},`,
    '    },',
  ];
}

function quoted(text: string | undefined): string {
  return text === undefined ? 'undefined' : `'${text}'`;
}
