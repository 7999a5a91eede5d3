// Finds exports that no file imports, or that only tests use, for tidy.ts.

import ts from 'typescript-api';

export interface FileLinks {
  /** Functions, classes and constants; types may be exported for whoever reads a signature. */
  readonly exports: readonly string[];
  /** The exports that their own file does not use. */
  readonly onlyExported: readonly string[];
  /** The targets of `import()`, which may use any of their exports. */
  readonly loaded: readonly string[];
  /** `file#name` of everything imported by name; `file#*` for all of it. */
  readonly uses: readonly string[];
}

/** Rooms on top of all others: who imports their exports may not be written yet. */
const TOP_ROOMS = /^src\/(cli|sim|proxy)\//;

const TEST_CODE = /^(test|src\/sim)\/|\.test\.ts$/;
/** Generated code, and the package's entry points. */
const PUBLIC = /^src\/(wire\/gen\/.*|client\/client|client\/web\/web|embed\/etcd|raft\/raft)\.ts$/;

export function linksOf(source: ts.SourceFile, resolve: (target: string) => string): FileLinks {
  const exports: string[] = [];
  const uses: string[] = [];
  for (const statement of source.statements) {
    if (isExported(statement)) exports.push(...valueNamesOf(statement));
    if (ts.isImportDeclaration(statement) || ts.isExportDeclaration(statement)) {
      uses.push(...usesOf(statement, resolve));
    }
  }
  const counts = new Map<string, number>();
  const loaded: string[] = [];
  const visit = (node: ts.Node): void => {
    if (ts.isIdentifier(node)) counts.set(node.text, (counts.get(node.text) ?? 0) + 1);
    if (ts.isCallExpression(node) && node.expression.kind === ts.SyntaxKind.ImportKeyword) {
      const [target] = node.arguments;
      if (ts.isStringLiteralLike(target)) loaded.push(resolve(target.text));
    }
    ts.forEachChild(node, visit);
  };
  visit(source);
  const onlyExported = exports.filter((name) => counts.get(name) === 1);
  return { exports, onlyExported, loaded, uses };
}

function isExported(statement: ts.Statement): boolean {
  if (!ts.canHaveModifiers(statement)) return false;
  const modifiers = ts.getModifiers(statement) ?? [];
  return modifiers.some((modifier) => modifier.kind === ts.SyntaxKind.ExportKeyword);
}

function valueNamesOf(statement: ts.Statement): string[] {
  if (ts.isVariableStatement(statement)) {
    return statement.declarationList.declarations.map((one) => one.name.getText());
  }
  const isNamed = ts.isFunctionDeclaration(statement) || ts.isClassDeclaration(statement);
  return isNamed && statement.name !== undefined ? [statement.name.text] : [];
}

function usesOf(
  statement: ts.ImportDeclaration | ts.ExportDeclaration,
  resolve: (target: string) => string,
): string[] {
  const target = statement.moduleSpecifier;
  if (target === undefined || !ts.isStringLiteral(target)) return [];
  const file = resolve(target.text);
  const clause = ts.isImportDeclaration(statement)
    ? statement.importClause?.namedBindings
    : statement.exportClause;
  if (clause === undefined || !('elements' in clause)) return [`${file}#*`];
  return clause.elements.map((one) => `${file}#${(one.propertyName ?? one.name).text}`);
}

/** Exports that no other file imports, tests included. */
export function unusedExports(files: ReadonlyMap<string, FileLinks>): string[] {
  const used = new Set([...files.values()].flatMap((links) => links.uses));
  const complaints: string[] = [];
  for (const [path, { exports }] of files) {
    if (path.startsWith('src/wire/gen/') || TOP_ROOMS.test(path) || used.has(`${path}#*`)) continue;
    for (const name of exports) {
      if (!used.has(`${path}#${name}`)) complaints.push(`${path}: nobody imports ${name}`);
    }
  }
  return complaints;
}

/** Exports of src/ that only tests and the simulator use. */
export function testOnlyExports(files: ReadonlyMap<string, FileLinks>): string[] {
  const [byTests, byOthers] = [new Set<string>(), new Set<string>()];
  for (const [path, { uses, loaded }] of files) {
    const users = TEST_CODE.test(path) ? byTests : byOthers;
    for (const use of [...uses, ...loaded.map((target) => `${target}#*`)]) users.add(use);
  }
  return [...files].flatMap(([path, { onlyExported }]) => {
    if (!path.startsWith('src/') || TEST_CODE.test(path) || PUBLIC.test(path)) return [];
    if (byOthers.has(`${path}#*`)) return [];
    return onlyExported
      .filter((name) => byTests.has(`${path}#${name}`) && !byOthers.has(`${path}#${name}`))
      .map((name) => `${path}: only tests use ${name}; delete it, or move it to the tests`);
  });
}
