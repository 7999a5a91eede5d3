// The descriptions on the API page and in the shipped types: a declaration's doc comment, unless
// wording.yaml replaces it.

import { readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import ts from 'typescript-api';
import { parse } from 'yaml';
import { ROOT } from '../differential/root.js';

const WORDING = 'tools/api/wording.yaml';

/** `Name` or `Type.member`. Those of raft and web have a prefix, because the client has the same names. */
function keyOf(symbol: ts.Symbol): string {
  const declaration = symbol.declarations?.[0] as ts.Declaration;
  const path = relative(ROOT, declaration.getSourceFile().fileName);
  const prefix = /\b(?:raft|web)\//.exec(path)?.[0] ?? '';
  const { parent } = declaration;
  const isMember = ts.isClassDeclaration(parent) || ts.isInterfaceDeclaration(parent);
  return `${prefix}${isMember ? `${parent.name?.text}.` : ''}${symbol.name}`;
}

export class Descriptions {
  private readonly checker: ts.TypeChecker;
  private readonly wording = new Map<string, string>(
    Object.entries(parse(readFileSync(join(ROOT, WORDING), 'utf8'))),
  );
  private readonly unused = new Set(this.wording.keys());
  private readonly missing: string[] = [];

  constructor(checker: ts.TypeChecker) {
    this.checker = checker;
  }

  /** One line, which is empty if there is no description. */
  of(symbol: ts.Symbol): string {
    const key = keyOf(symbol);
    this.unused.delete(key);
    const comment = ts.displayPartsToString(symbol.getDocumentationComment(this.checker));
    return (this.wording.get(key) ?? comment).replace(/\s+/g, ' ');
  }

  ofExport(symbol: ts.Symbol): string {
    const text = this.of(symbol);
    if (text === '') this.missing.push(keyOf(symbol));
    return text;
  }

  /** Throws if an export had no description, or if an entry of the wording was never used. */
  check(): void {
    const errors = [
      ...this.missing.map((key) => `the export ${key} needs a doc comment`),
      ...[...this.unused].map((key) => `${WORDING}: ${key} is not part of the API; remove it`),
    ];
    if (errors.length > 0) throw new Error(errors.join('\n'));
  }
}
