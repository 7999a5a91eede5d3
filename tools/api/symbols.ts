// The symbols that make up the public API: the exports of the entry points, and their public members.

import ts from 'typescript-api';

export function targetOf(checker: ts.TypeChecker, exported: ts.Symbol): ts.Symbol {
  return exported.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(exported) : exported;
}

/** Includes inherited members. */
export function publicMembers(type: ts.Type): ts.Symbol[] {
  return type.getProperties().filter((member) => member.declarations?.some(isPublic));
}

function isPublic(declaration: ts.Declaration): boolean {
  const name = ts.getNameOfDeclaration(declaration);
  const flags = ts.getCombinedModifierFlags(declaration);
  if (flags & ts.ModifierFlags.NonPublicAccessibilityModifier) return false;
  if (name !== undefined && ts.isPrivateIdentifier(name)) return false;
  return !declaration.getSourceFile().fileName.includes('/lib/lib.');
}
