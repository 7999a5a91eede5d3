// Writes methods.ts, with a typed table of each service's methods for callers, and method-types.ts.
//
// Unlike services.ts, a table names the codecs and not the descriptions, so that a bundle keeps only the
// code of the services that it calls.

import { localName } from './emit-message.js';
import { camel, moduleName } from './names.js';
import type { FieldSchema, MethodSchema, Schema, ServiceSchema } from './schema.js';

const HEAD =
  '// Made by tools/generate/gen-proto.ts from proto/*.proto: change those and run `npm run gen`.';

export function emitMethods({ services }: Schema): string {
  const imports = new Map<string, Set<string>>();
  const use = (verb: string, type: string): string => {
    const module = moduleName(type.slice(0, type.lastIndexOf('.')));
    const symbol = verb + localName(type);
    imports.set(module, (imports.get(module) ?? new Set<string>()).add(symbol));
    return symbol;
  };
  const tables = services.flatMap((service) => [
    `export const ${camel(service.name)}Methods = {`,
    ...service.methods.map((method) => emitMethod(service, method, use)),
    '};',
    '',
  ]);
  return [
    HEAD,
    '',
    "import { both, many, unary } from '../method.js';",
    ...[...imports].map(
      ([from, used]) => `import { ${[...used].join(', ')} } from './${from}.js';`,
    ),
    '',
    ...tables,
    '/** By the name that the service has in `client.rpc`. */',
    'export const METHOD_TABLES = {',
    ...services.map(({ name }) => `  ${camel(name)}: ${camel(name)}Methods,`),
    '};',
    '',
  ].join('\n');
}

/** The types from which the compiler derives each method's record and handler. */
export function emitMethodTypes(schema: Schema): string {
  const modules = new Set<string>();
  const use = (type: string): string => {
    const module = moduleName(type.slice(0, type.lastIndexOf('.')));
    modules.add(module);
    return `${module}.${localName(type)}`;
  };
  const rows = schema.services.flatMap((service) =>
    service.methods.map(({ name, request, response, clientStreaming, serverStreaming }) => {
      const fields = new Set(scalarsOf(schema, request).map((field) => `'${field.name}'`));
      const hasKeys = (type: string): boolean =>
        scalarsOf(schema, type).some(({ kind }) => kind === 'key');
      const members = [
        `kind: '${clientStreaming ? 'stream' : serverStreaming ? 'server-stream' : 'unary'}'`,
        `request: ${use(request)}`,
        `response: ${use(response)}`,
        `takesKeys: ${hasKeys(request)}`,
        `returnsKeys: ${hasKeys(response)}`,
        `field: ${[...fields].join(' | ') || 'never'}`,
      ];
      return `  '${service.name}.${name}': { ${members.join('; ')} };`;
    }),
  );
  return [
    HEAD,
    '',
    ...[...modules].map((module) => `import type * as ${module} from './${module}.js';`),
    '',
    '/** `field` names the scalar fields of the request, at any depth. */',
    'export interface MethodTypes {',
    ...rows,
    '}',
    '',
  ].join('\n');
}

/** Includes those of nested messages. */
function scalarsOf(schema: Schema, type: string, seen = new Set<string>()): FieldSchema[] {
  if (seen.has(type)) return [];
  seen.add(type);
  const message = schema.messages.find((each) => `${each.package}.${each.name}` === type);
  if (message === undefined) throw new Error(`unknown message ${type}`);
  return message.fields.flatMap((field) =>
    field.typeKind === 'message' || field.typeKind === 'map'
      ? scalarsOf(schema, field.mapValue ?? field.type, seen)
      : field,
  );
}

function pathOf(service: ServiceSchema, method: string): string {
  return `'/${service.package}.${service.name}/${method}'`;
}

function emitMethod(
  service: ServiceSchema,
  { name, request, response, clientStreaming, serverStreaming, marks }: MethodSchema,
  use: (verb: string, type: string) => string,
): string {
  const path = pathOf(service, name);
  const values = [path, use('new', request), use('encode', request), use('decode', response)];
  const kind = clientStreaming ? 'both' : serverStreaming ? 'many' : 'unary';
  if (kind === 'unary') {
    values.push(
      `{ isRepeatable: ${marks.includes('REPEATABLE')}, isQuick: ${!marks.includes('SLOW')} }`,
    );
  }
  return `  ${camel(name)}: /* @__PURE__ */ ${kind}(${values.join(', ')}),`;
}
