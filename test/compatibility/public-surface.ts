// Lists, one name per line, everything that a user's program can depend on: library exports with
// their members and options, commands, flags, feature gates, RPCs, HTTP routes and metrics.

import { join } from 'node:path';
import ts from 'typescript-api';
import { ROOT as PROXY_COMMANDS } from '../../src/cli/proxy/commands.js';
import { namesBelow, servedNames } from '../../tools/compatibility/states.js';
import { ROOT } from '../interop/oracles.js';

const LIBRARIES = {
  'etcd-ts/client': 'src/client/client.ts',
  'etcd-ts/embed': 'src/embed/etcd.ts',
  'etcd-ts/raft': 'src/raft/raft.ts',
};

export async function publicSurface() {
  const served = { ...servedNames(), proxy: namesBelow(PROXY_COMMANDS, '') };
  const lines = Object.entries(served).flatMap(([kind, names]) =>
    [...names].map((name) => `${kind} ${name}`),
  );
  for (const library of Object.keys(LIBRARIES)) {
    const names = Object.keys(await import(library)).filter((name) => name !== 'module.exports');
    lines.push(...names.map((name) => `export ${library} ${name}`));
  }
  return [...new Set([...lines, ...declaredNames()])].sort();
}

function declaredNames() {
  const paths = Object.values(LIBRARIES).map((path) => join(ROOT, path));
  const program = ts.createProgram(paths, {
    module: ts.ModuleKind.NodeNext,
    strict: true,
    types: [],
  });
  const checker = program.getTypeChecker();
  const membersOf = (type) =>
    checker
      .getNonNullableType(type)
      .getProperties()
      .filter(isPublic)
      .flatMap((member) => {
        const memberType = checker.getNonNullableType(checker.getTypeOfSymbol(member));
        // A named type is listed under its own name, an inline one such as `Client.rpc` here.
        const nested = memberType.symbol?.name === '__type' ? membersOf(memberType) : [];
        return ['', ...nested].map((rest) => `.${member.name}${rest}`);
      });
  return Object.keys(LIBRARIES).flatMap((library, i) => {
    const module = checker.getSymbolAtLocation(program.getSourceFile(paths[i]));
    return checker.getExportsOfModule(module).flatMap((symbol) => {
      const members = membersOf(checker.getDeclaredTypeOfSymbol(symbol));
      return ['', ...members].map((member) => `type ${library} ${symbol.name}${member}`);
    });
  });
}

/** Leaves out private members, symbol keys and what is inherited from built-in types. */
function isPublic({ name, declarations: [declaration] = [] }) {
  if (name.startsWith('__@') || declaration === undefined) return false;
  if (!declaration.getSourceFile().fileName.startsWith(join(ROOT, 'src'))) return false;
  return (ts.getCombinedModifierFlags(declaration) & ts.ModifierFlags.Private) === 0;
}
