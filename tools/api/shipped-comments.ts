// Gives the package's type declarations the descriptions of API.md, which editors then show.
// All other doc comments describe internals, and are removed.

import { writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import ts from 'typescript-api';
import { Descriptions } from './descriptions.js';
import { publicMembers, targetOf } from './symbols.js';

/** Rewrites the .d.ts `files` in place. They include the `entries`. */
export function rewordDeclarations(entries: readonly string[], files: readonly string[]): void {
  const program = ts.createProgram(files, { module: ts.ModuleKind.NodeNext, types: [] });
  const checker = program.getTypeChecker();
  const descriptions = new Descriptions(checker);
  const sourceOf = (path: string) => program.getSourceFile(resolve(path)) as ts.SourceFile;
  const texts = new Map<ts.Node, string>();
  for (const symbol of entries.flatMap((entry) => publicSymbols(checker, sourceOf(entry)))) {
    // A relative link to a page of the manual leads nowhere in an editor.
    const text = descriptions.of(symbol).replace(/\[([^\]]+)\]\(\w+\.md\)/g, '$1');
    for (const node of symbol.declarations ?? [])
      texts.set(ts.isVariableDeclaration(node) ? node.parent.parent : node, text);
  }
  for (const path of files) writeFileSync(path, withComments(sourceOf(path), texts));
}

function publicSymbols(checker: ts.TypeChecker, entry: ts.SourceFile): ts.Symbol[] {
  const module = checker.getSymbolAtLocation(entry) as ts.Symbol;
  return checker.getExportsOfModule(module).flatMap((exported) => {
    const symbol = targetOf(checker, exported);
    if (symbol.flags & ts.SymbolFlags.Module) return [];
    const type = checker.getDeclaredTypeOfSymbol(symbol);
    return [symbol, ...(type.isClassOrInterface() ? publicMembers(type) : [])];
  });
}

function withComments(source: ts.SourceFile, texts: ReadonlyMap<ts.Node, string>): string {
  let result = '';
  let copied = 0;
  const visit = (node: ts.Node): void => {
    const start = node.getStart(source);
    const commentStart = node.getStart(source, true);
    const text = texts.get(node);
    if (commentStart >= copied && (commentStart < start || text)) {
      result += source.text.slice(copied, commentStart);
      const indent = /[ \t]*$/.exec(source.text.slice(Math.max(0, start - 80), start))?.[0];
      if (text) result += `/** ${text.replaceAll('*/', '*\\/')} */\n${indent}`;
      copied = start;
    }
    ts.forEachChild(node, visit);
  };
  ts.forEachChild(source, visit);
  return result + source.text.slice(copied);
}
