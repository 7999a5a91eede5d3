// Generates docs/reference/API.md from the types of the package's entry points (npm run gen).
// Inherited members are flattened and sorted, so that the page does not reflect the source layout.

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import ts from 'typescript-api';
import { ROOT } from './differential/root.js';

export const API_PAGE = join(ROOT, 'docs', 'reference', 'API.md');
const GUIDES = { client: 'CLIENT', web: 'CLIENT_WEB', embed: 'EMBED', raft: 'RAFT' };
const FORMAT =
  ts.TypeFormatFlags.NoTruncation |
  ts.TypeFormatFlags.UseAliasDefinedOutsideCurrentScope |
  ts.TypeFormatFlags.UseSingleQuotesForStringLiteralType;
const HEAD = `\
# API reference

The exports of each entry point, with their public members. \`npm run gen\` generates this page from the types. The
guides explain the behaviour and the defaults. \`proto/\` describes the protobuf messages.
`;

const byName = (a: ts.Symbol, b: ts.Symbol): number => (a.name < b.name ? -1 : 1);

function isPublic(declaration: ts.Declaration): boolean {
  const name = ts.getNameOfDeclaration(declaration);
  const flags = ts.getCombinedModifierFlags(declaration);
  if (flags & ts.ModifierFlags.NonPublicAccessibilityModifier) return false;
  if (name !== undefined && ts.isPrivateIdentifier(name)) return false;
  return !declaration.getSourceFile().fileName.includes('/lib/lib.');
}

/** The type as its declaration spells it, or else as the compiler infers it. */
function typeText(checker: ts.TypeChecker, type: ts.Type, node?: ts.TypeNode): string {
  if (node === undefined) return checker.typeToString(type, undefined, FORMAT);
  if (!ts.isMappedTypeNode(node) || type.getProperties().length === 0) {
    return node
      .getText()
      .replace(/\/\*[\s\S]*?\*\//g, '')
      .replace(/\s+/g, ' ');
  }
  // Such as `rpc`, which is derived from a table: the names of its members and of theirs.
  const lines = [...type.getProperties()].sort(byName).map((member) => {
    const inner = checker.getTypeOfSymbol(member).getProperties();
    return `    ${member.name}: { ${inner.map(({ name }) => name).join(', ')} };\n`;
  });
  return `{\n${lines.join('')}  }`;
}

function fieldText(checker: ts.TypeChecker, symbol: ts.Symbol): string {
  const node = symbol.valueDeclaration as ts.ParameterDeclaration | undefined;
  const hasDefault = node !== undefined && ts.isParameter(node) && node.initializer !== undefined;
  const isOptional = symbol.flags & ts.SymbolFlags.Optional || node?.questionToken || hasDefault;
  const text = typeText(checker, checker.getTypeOfSymbol(symbol), node?.type);
  const name = `${node?.dotDotDotToken ? '...' : ''}${symbol.name}`;
  return isOptional ? `${name}?: ${text.replace(/ \| undefined$/, '')}` : `${name}: ${text}`;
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

function declarationOf(checker: ts.TypeChecker, exported: ts.Symbol): string {
  const isAlias = exported.flags & ts.SymbolFlags.Alias;
  const symbol = isAlias ? checker.getAliasedSymbol(exported) : exported;
  const isTypeOnly = exported.declarations?.some(ts.isTypeOnlyImportOrExportDeclaration);
  if (symbol.flags & ts.SymbolFlags.Module)
    return `namespace ${exported.name} {} // protobuf types`;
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
  const members = type.getProperties().filter((member) => member.declarations?.some(isPublic));
  const lines = [
    ...constructors.map((one) => `new ${signatureText(checker, one)};`),
    ...members.sort(byName).flatMap((member) => valueLines(checker, member)),
  ];
  const body = [...new Set(lines)]
    .map((line) => `  ${line.replace(/^__@(\w+)@\d+/, '[Symbol.$1]')}\n`)
    .join('');
  return `${isClass ? 'class' : 'interface'} ${name} {\n${body}}`;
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
  const firstEntry = new Map<string, string>();
  const sections = Object.entries(GUIDES).map(([entry, guide]) => {
    const module = checker.getSymbolAtLocation(program.getSourceFile(sourceOf(entry)) as ts.Node);
    const symbols = checker.getExportsOfModule(module as ts.Symbol).sort(byName);
    const texts = symbols.flatMap((symbol) => {
      const text = declarationOf(checker, symbol);
      const first = firstEntry.get(text);
      firstEntry.set(text, first ?? entry);
      if (text === '') return [];
      return first === undefined ? text : `export { ${symbol.name} } from 'etcd-ts/${first}';`;
    });
    const link = `Guide: [${guide}.md](../developing/${guide}.md).`;
    return `\n## etcd-ts/${entry}\n\n${link}\n\n\`\`\`typescript\n${texts.join('\n')}\n\`\`\`\n`;
  });
  return HEAD + sections.join('');
}

if (process.argv[1] === fileURLToPath(import.meta.url)) writeFileSync(API_PAGE, apiPage());
