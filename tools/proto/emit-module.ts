// Puts the generated modules together: one per package, and three about the services of all.

import { emitDescription, emitEnum } from './emit-description.js';
import { emitMessage, localName } from './emit-message.js';
import { emitMethods, emitMethodTypes } from './emit-methods.js';
import { EXTENSION_PACKAGE, moduleName, typeName } from './names.js';
import type { MessageSchema, Schema, ServiceSchema } from './schema.js';

/** Symbols of a module that other generated text uses: module → symbol names. */
type Imports = Map<string, Set<string>>;

export function emitModules(schema: Schema): Map<string, string> {
  const packages = new Set(schema.messages.map((message) => message.package));
  const modules = new Map<string, string>();
  for (const name of packages) modules.set(`${moduleName(name)}.ts`, emitPackage(schema, name));
  modules.set('services.ts', emitServices(schema));
  modules.set('methods.ts', emitMethods(schema));
  modules.set('method-types.ts', emitMethodTypes(schema));
  return modules;
}

function emitPackage(schema: Schema, packageName: string): string {
  const imports: Imports = new Map();
  const body: string[] = [];
  for (const each of schema.enums) if (each.package === packageName) body.push(...emitEnum(each));
  const messages = schema.messages.filter((message) => message.package === packageName);
  const needs = (type: string, symbols: readonly string[]): void => {
    const from = type.slice(0, type.lastIndexOf('.'));
    if (from === packageName) return;
    const found = imports.get(moduleName(from)) ?? new Set();
    imports.set(moduleName(from), found);
    for (const symbol of symbols) found.add(symbol);
  };
  for (const message of messages) {
    body.push(...emitMessage(message, needs));
    body.push(...emitDescription(message, schema, needs));
  }
  return [...head(messages), ...emitImports(imports, body.join('\n')), '', ...body].join('\n');
}

function head(messages: readonly MessageSchema[]): string[] {
  const files = [...new Set(messages.map((message) => `proto/${message.file}`))];
  return [
    `// Made by tools/generate/gen-proto.ts from ${files.join(', ')}: change those and run \`npm run gen\`.`,
    '//',
    '// Per message M: newM, sizeM, encodeM, writeM, decodeM for everybody; mergeM and prependM for',
    '// the other generated modules; MDescription for code that walks over fields.',
    '',
  ];
}

const RUNTIME = ['Reader', 'type Writer', 'writerOf', 'written'];
const DESCRIPTION = [
  'describeMessage',
  'type EnumDescription',
  'type MessageDescription as DescriptionOf',
];

function emitImports(imports: Imports, body: string): string[] {
  const lines: string[] = [];
  const add = (from: string, symbols: readonly string[]): void => {
    const used = symbols.filter((symbol) => isUsed(symbol, body));
    if (used.length > 0) lines.push(`import { ${used.join(', ')} } from '${from}';`);
  };
  add('../../base/arena.js', ['type Arena']);
  add('../../base/bytes.js', ['EMPTY_BYTES']);
  add('../description.js', DESCRIPTION);
  add('../protobuf.js', RUNTIME);
  add('../utf8.js', ['sizeText']);
  add('../varint.js', ['sizeBlock', 'sizeIdentity', 'sizeVarint']);
  for (const [module, symbols] of [...imports].sort()) add(`./${module}.js`, [...symbols].sort());
  return lines;
}

function isUsed(symbol: string, body: string): boolean {
  return new RegExp(`\\b${symbol.replace(/^type (.* as )?/, '')}\\b`).test(body);
}

function emitServices(schema: Schema): string {
  const modules = new Map<string, Set<string>>();
  const body: string[] = [];
  for (const service of schema.services) body.push(...emitService(service, modules));
  const rows = (areExtensions: boolean): string[] =>
    schema.services
      .filter((service) => (service.package === EXTENSION_PACKAGE) === areExtensions)
      .map((service) => `  ${service.name}Service,`);
  return [
    '// Made by tools/generate/gen-proto.ts from proto/*.proto: change those and run `npm run gen`.',
    '//',
    '// Every gRPC method: its path, its messages, which sides stream, and the paths that the JSON',
    '// gateway serves it under.',
    '',
    "import type { MethodDescription, ServiceDescription } from '../description.js';",
    ...[...modules]
      .sort()
      .map(
        ([module, symbols]) =>
          `import { ${[...symbols].sort().join(', ')} } from './${module}.js';`,
      ),
    '',
    ...body,
    'export const SERVICES: readonly ServiceDescription[] = [',
    ...rows(false),
    '];',
    '',
    '/** The services that Go etcd does not have. */',
    'export const EXTENSION_SERVICES: readonly ServiceDescription[] = [',
    ...rows(true),
    '];',
    '',
    '/** The methods of all services. */',
    'export const METHODS: readonly MethodDescription[] = /* @__PURE__ */ (() =>',
    '  [...SERVICES, ...EXTENSION_SERVICES].flatMap(({ methods }) => methods))();',
    '',
  ].join('\n');
}

function emitService(service: ServiceSchema, modules: Map<string, Set<string>>): string[] {
  const fullName = `${service.package}.${service.name}`;
  const use = (type: string): string => {
    const module = moduleName(type.slice(0, type.lastIndexOf('.')));
    const symbol = `${localName(type)}Description`;
    const found = modules.get(module) ?? new Set();
    modules.set(module, found.add(symbol));
    return symbol;
  };
  const methods = service.methods.map((method) =>
    [
      '    {',
      `      name: '${method.name}',`,
      `      path: '/${fullName}/${method.name}',`,
      `      request: ${use(method.request)},`,
      `      response: ${use(method.response)},`,
      `      clientStreaming: ${method.clientStreaming},`,
      `      serverStreaming: ${method.serverStreaming},`,
      ...(['rest', 'extensionRest'] as const).map(
        (list) => `      ${list}: [${method[list].map((word) => `'${word}'`).join(', ')}],`,
      ),
      '    },',
    ].join('\n'),
  );
  return [
    `export const ${typeName(service.name)}Service: ServiceDescription = {`,
    `  name: '${fullName}',`,
    '  methods: [',
    ...methods,
    '  ],',
    '};',
    '',
  ];
}
