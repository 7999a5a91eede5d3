// Lists, one name per line, everything that a user's program can depend on: library exports with
// their members and options, commands, flags, feature gates, RPCs, HTTP routes, metrics and the
// values of the Helm chart.

import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import ts from 'typescript-api';
import { parse } from 'yaml';
import { namesBelow, servedNames } from '../../tools/compatibility/states.js';
import { ROOT } from '../harness/oracles.js';

export const LIBRARIES = {
  'etcd-ts/client': 'src/client/client.ts',
  'etcd-ts/embed': 'src/embed/etcd.ts',
  'etcd-ts/raft': 'src/raft/raft.ts',
  'etcd-ts/web': 'src/client/web/web.ts',
};

/** `root` is a built checkout. */
export async function publicSurface(root) {
  const { resolve } = createRequire(join(root, 'package.json'));
  const load = (name) => import(pathToFileURL(resolve(name)).href);
  const states =
    root === ROOT ? { servedNames } : await load('./dist/tools/compatibility/states.js');
  const proxy = await load('./dist/src/cli/proxy/commands.js');
  const values = readFileSync(join(root, 'packaging/helm/etcd-ts/values.yaml'), 'utf8');
  const served = {
    ...states.servedNames(),
    proxy: namesBelow(proxy.ROOT, ''),
    chart: pathsIn(parse(values)),
  };
  const lines = Object.entries(served).flatMap(([kind, names]) =>
    [...names].map((name) => `${kind} ${name}`),
  );
  for (const library of Object.keys(LIBRARIES)) {
    const names = Object.keys(await load(library)).filter((name) => name !== 'module.exports');
    lines.push(...names.map((name) => `export ${library} ${name}`));
  }
  return [...new Set([...lines, ...declaredNames(root)])].sort();
}

function pathsIn(value) {
  if (value?.constructor !== Object) return [];
  return Object.entries(value).flatMap(([name, inner]) => [
    name,
    ...pathsIn(inner).map((rest) => `${name}.${rest}`),
  ]);
}

function declaredNames(root) {
  const paths = Object.values(LIBRARIES).map((path) => join(root, path));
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
      .filter((member) => isPublic(member, root))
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
function isPublic({ name, declarations: [declaration] = [] }, root) {
  if (name.startsWith('__@') || declaration === undefined) return false;
  if (!declaration.getSourceFile().fileName.startsWith(join(root, 'src'))) return false;
  return (ts.getCombinedModifierFlags(declaration) & ts.ModifierFlags.Private) === 0;
}
