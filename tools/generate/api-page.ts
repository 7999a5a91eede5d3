// Generates docs/reference/API.md from the types and doc comments of the entry points (npm run gen).
// Inherited members are flattened and sorted, so that the page does not reflect the source layout.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import ts from 'typescript-api';
import { Descriptions } from '../api/descriptions.js';
import { publicMembers, targetOf } from '../api/symbols.js';
import { ROOT } from '../differential/root.js';

export const API_PAGE = join(ROOT, 'docs', 'reference', 'API.md');
const GUIDES = { client: 'CLIENT', web: 'CLIENT_WEB', embed: 'EMBED', raft: 'RAFT' };
/** The exports that a reader needs first. The others follow by name. */
const LEADING = [
  'Client',
  'ClientOptions',
  'Kv',
  'startEtcd',
  'startCluster',
  'Etcd',
  'EtcdOptions',
  'Raft',
  'RaftOptions',
];
/** From this many members in common with an earlier type, a type only names them. */
const SHARED_MEMBERS_MIN = 12;
const WIDTH = 110;
const FORMAT =
  ts.TypeFormatFlags.NoTruncation |
  ts.TypeFormatFlags.UseAliasDefinedOutsideCurrentScope |
  ts.TypeFormatFlags.UseSingleQuotesForStringLiteralType;
const HEAD = `\
# API reference

The exports of [\`etcd-ts/client\`](#etcd-tsclient), [\`etcd-ts/web\`](#etcd-tsweb), [\`etcd-ts/embed\`](#etcd-tsembed) and
[\`etcd-ts/raft\`](#etcd-tsraft), with their public members. Each section links to a guide with examples.
[\`proto/\`](../../proto) describes the protobuf messages. \`npm run gen\` generates this page from the types, their doc
comments and \`tools/api/wording.yaml\`.
`;

interface Page {
  readonly checker: ts.TypeChecker;
  readonly descriptions: Descriptions;
  /** The heading under which each member was first printed. */
  readonly printed: Map<ts.Declaration, string>;
}

const linkTo = (heading: string): string =>
  `[${heading}](#${heading.toLowerCase().replace(/[()]/g, '').replaceAll(' ', '-')})`;
const wrapped = (text: string): string =>
  text.replace(new RegExp(`(.{1,${WIDTH}})(?: |$)`, 'g'), '$1\n').trimEnd();
const byName = (a: ts.Symbol, b: ts.Symbol): number => (a.name < b.name ? -1 : 1);

/** The type as its declaration spells it, or else as the compiler infers it. */
function typeText(checker: ts.TypeChecker, type: ts.Type, node?: ts.TypeNode): string {
  if (node === undefined) return checker.typeToString(type, undefined, FORMAT);
  // The compiler expands `keyof typeof TABLE` to its values, which the reader cannot look up.
  if (node.getText().includes('keyof typeof') && type.isUnion()) {
    return type.types
      .map((one) => typeText(checker, one))
      .filter((one) => one !== 'undefined')
      .join(' | ');
  }
  if (!ts.isMappedTypeNode(node) || ts.isTypeAliasDeclaration(node.parent)) {
    return node
      .getText()
      .replace(/\/\*[\s\S]*?\*\//g, '')
      .replace(/\s+/g, ' ')
      .replace(/^\| /, '')
      .replace(/(\w\?: [\w ]+) \| undefined/g, '$1');
  }
  // Such as `rpc`, which is derived from a table: the names of its members and of theirs.
  const lines = [...type.getProperties()].sort(byName).map((member) => {
    const inner = checker.getTypeOfSymbol(member).getProperties();
    return `    ${member.name}: { ${inner.map(({ name }) => name).join(', ')} };\n`;
  });
  return `{\n${lines.join('')}  }`;
}

/** The source calls unchecked options `given`, and a destructured parameter has no name. */
function parameterName({ name }: ts.Symbol): string {
  return name.replace(/^given$/, 'options').replace(/^__\d+$/, 'value');
}

function fieldText(checker: ts.TypeChecker, symbol: ts.Symbol): string {
  const node = symbol.valueDeclaration as ts.ParameterDeclaration | undefined;
  const hasDefault = node !== undefined && ts.isParameter(node) && node.initializer !== undefined;
  const isOptional = symbol.flags & ts.SymbolFlags.Optional || node?.questionToken || hasDefault;
  const text = typeText(checker, checker.getTypeOfSymbol(symbol), node?.type);
  const name = `${node?.dotDotDotToken ? '...' : ''}${parameterName(symbol)}`;
  if (!isOptional) return `${name}: ${text}`;
  return `${name}?: ${text.replace(/ \| undefined$/, '').replace(/^\((\(.*)\)$/, '$1')}`;
}

function signatureText(checker: ts.TypeChecker, signature: ts.Signature): string {
  const node = signature.declaration as ts.SignatureDeclaration | undefined;
  const generics = node?.typeParameters?.map((one) => one.getText()).join(', ');
  // A parameter of type `never` only makes a misuse a type error.
  const fields = signature.parameters.map((one) => fieldText(checker, one));
  const parameters = fields.filter((text) => !text.endsWith('?: never')).join(', ');
  const result = typeText(checker, signature.getReturnType(), node?.type);
  return `${generics === undefined ? '' : `<${generics}>`}(${parameters}): ${result}`;
}

/** A function, method, constant or property: one line for each overload. */
function valueLines(checker: ts.TypeChecker, symbol: ts.Symbol): string[] {
  const isFunction = symbol.flags & (ts.SymbolFlags.Function | ts.SymbolFlags.Method);
  if (!isFunction) return [`${fieldText(checker, symbol)};`];
  const signatures = checker.getTypeOfSymbol(symbol).getNonNullableType().getCallSignatures();
  return signatures.map((one) => `${symbol.name}${signatureText(checker, one)};`);
}

function aliasText(checker: ts.TypeChecker, type: ts.Type, node?: ts.TypeNode): string {
  if (!type.isUnion() || !type.types.every((one) => one.isStringLiteral())) {
    return typeText(checker, type, node);
  }
  const values = type.types.map((one) => typeText(checker, one)).sort();
  return values.join(' | ').replace(/(.{90,}?) \|/g, '$1\n  |');
}

function memberLines({ checker, descriptions }: Page, member: ts.Symbol): string[] {
  const comment = wrapped(descriptions.of(member)).split('\n').filter(Boolean);
  return [...comment.map((line) => `// ${line}`), ...new Set(valueLines(checker, member))];
}

function bodyLines(page: Page, members: ts.Symbol[], heading: string): string[] {
  const declarationOf = (member: ts.Symbol) => member.declarations?.[0] as ts.Declaration;
  const homeOf = (member: ts.Symbol) => page.printed.get(declarationOf(member));
  const home = members.map(homeOf).find(Boolean);
  const common = members.filter((member) => home !== undefined && homeOf(member) === home);
  const shared = common.length < SHARED_MEMBERS_MIN ? [] : common;
  const own = members.filter((member) => !shared.includes(member));
  for (const member of own) page.printed.set(declarationOf(member), homeOf(member) ?? heading);
  const lines = own.flatMap((member) => memberLines(page, member));
  if (shared.length === 0) return lines;
  const names = wrapped(`Also, as in ${home}: ${shared.map(({ name }) => name).join(', ')}.`);
  return [...lines, ...names.split('\n').map((line) => `// ${line}`)];
}

function declarationText(page: Page, exported: ts.Symbol, heading: string): string {
  const { checker } = page;
  const symbol = targetOf(checker, exported);
  const isTypeOnly = exported.declarations?.some(ts.isTypeOnlyImportOrExportDeclaration);

  if (!(symbol.flags & ts.SymbolFlags.Type)) {
    const keyword = symbol.flags & ts.SymbolFlags.Function ? 'function' : 'const';
    const lines = isTypeOnly ? [] : valueLines(checker, symbol);
    return lines.map((line) => `${keyword} ${line}`).join('\n');
  }
  const type = checker.getDeclaredTypeOfSymbol(symbol);
  const declaration = symbol.declarations?.find((one) => !ts.isVariableDeclaration(one));
  const parameters = ts.getEffectiveTypeParameterDeclarations(declaration as ts.ClassDeclaration);
  const names = parameters.map(({ name }) => name.text).join(', ');
  const name = names === '' ? exported.name : `${exported.name}<${names}>`;
  if (!type.isClassOrInterface()) {
    const node = (declaration as ts.TypeAliasDeclaration).type;
    return `type ${name} = ${aliasText(checker, type, node)};`;
  }
  const isClass = type.isClass() && !isTypeOnly;
  const constructors = isClass ? checker.getTypeOfSymbol(symbol).getConstructSignatures() : [];
  const members = publicMembers(type);
  const lines = [
    ...constructors.map((one) => `new ${signatureText(checker, one)};`),
    ...bodyLines(page, members.sort(byName), heading),
  ];
  const body = lines.map((line) => `  ${line.replace(/^__@(\w+)@\d+/, '[Symbol.$1]')}\n`).join('');
  return `${isClass ? 'class' : 'interface'} ${name} {\n${body}}`;
}

function leadingFirst(a: ts.Symbol, b: ts.Symbol): number {
  const rankOf = ({ name }: ts.Symbol) =>
    LEADING.includes(name) ? LEADING.indexOf(name) : LEADING.length;
  return rankOf(a) - rankOf(b) || byName(a, b);
}

/** The index and the exports of one entry point. `headings` has those of the earlier ones. */
function entryText(
  page: Page,
  entry: string,
  exports: ts.Symbol[],
  headings: Map<ts.Symbol, string>,
): string {
  const links: string[] = [];
  const namespaces: string[] = [];
  const sections: string[] = [];
  for (const exported of exports.sort(leadingFirst)) {
    const { name } = exported;
    const symbol = targetOf(page.checker, exported);
    if (symbol.flags & ts.SymbolFlags.Module) {
      namespaces.push(`\`${name}\``);
      continue;
    }
    if (!headings.has(symbol)) {
      // Anchors ignore case, so `put` would collide with `Put`.
      const isTaken = [...headings.values()].some(
        (one) => one.toLowerCase() === name.toLowerCase(),
      );
      const kind = symbol.flags & ts.SymbolFlags.Function ? 'function' : entry;
      const heading = isTaken ? `${name} (${kind})` : name;
      const text = declarationText(page, exported, heading);
      if (text === '') continue;
      headings.set(symbol, heading);
      const description = wrapped(page.descriptions.ofExport(symbol));
      sections.push(`\n### ${heading}\n\n${description}\n\n\`\`\`typescript\n${text}\n\`\`\`\n`);
    }
    links.push(linkTo(headings.get(symbol) as string));
  }
  const types =
    namespaces.length === 0 ? '' : `\nNamespaces of protobuf types: ${namespaces.join(', ')}.\n`;
  return `${wrapped(`Exports: ${links.join(', ')}.`)}\n${types}${sections.join('')}`;
}

export function apiPage(): string {
  const { exports } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8'));
  const sourceOf = (entry: string): string =>
    join(ROOT, exports[`./${entry}`].types.replace('dist/types/', '').replace('.d.ts', '.ts'));
  const program = ts.createProgram(Object.keys(GUIDES).map(sourceOf), {
    strict: true,
    target: ts.ScriptTarget.ESNext,
    module: ts.ModuleKind.NodeNext,
    types: ['node'],
  });
  const checker = program.getTypeChecker();
  const page: Page = { checker, descriptions: new Descriptions(checker), printed: new Map() };
  const headings = new Map<ts.Symbol, string>();
  const sections = Object.entries(GUIDES).map(([entry, guide]) => {
    const module = checker.getSymbolAtLocation(program.getSourceFile(sourceOf(entry)) as ts.Node);
    const text = entryText(page, entry, checker.getExportsOfModule(module as ts.Symbol), headings);
    return `\n## etcd-ts/${entry}\n\nGuide: [${guide}.md](../developing/${guide}.md).\n\n${text}`;
  });
  page.descriptions.check();
  return HEAD + sections.join('');
}
