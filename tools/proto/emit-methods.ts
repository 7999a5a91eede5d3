// Writes methods.ts, with a typed table of each service's methods for callers, and marked-paths.ts.
//
// Unlike services.ts, a table names the codecs and not the descriptions, so that a bundle keeps only the
// code of the services that it calls.

import { localName } from './emit-message.js';
import { camel, moduleName } from './names.js';
import { type MethodSchema, type Schema, SERVER_MARKS, type ServiceSchema } from './schema.js';

const HEAD =
  '// Made by tools/gen-proto.ts from proto/*.proto: change those and run `npm run gen`.';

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

/** For each mark that a server acts on, the set of the paths that have it. */
export function emitMarkedPaths({ services }: Schema): string {
  const sets = SERVER_MARKS.map((mark) => {
    const paths = services.flatMap((service) =>
      service.methods
        .filter(({ marks }) => marks.includes(mark))
        .map(({ name }) => pathOf(service, name)),
    );
    return `export const ${mark}_PATHS: ReadonlySet<string> = new Set([${paths.join(', ')}]);`;
  });
  return [HEAD, '', ...sets, ''].join('\n');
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
