// Builds a copy of the programs in which the server has failpoints (CONTRIBUTING.md#failpoints).
//
//   node tools/failpoints/build.mjs FOLDER
//
// The server is FOLDER/bin/etcd. The ordinary build must be current.
import { cpSync, readdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { buildBundle } from '../build/build-bundles.mjs';
import { ROOT } from '../build/install.mjs';

const MARK = /\/\/ failpoint: (\w+)(?: if (.+?))?(?: defers (.+))?$/gm;
const RUNTIME = join(ROOT, 'tools', 'failpoints', 'runtime.mjs');

function codeOf(_, name, condition = 'true', deferred = undefined) {
  if (deferred === undefined) return `if (${condition}) failpoints.reach('${name}');`;
  return `if ((${condition}) && failpoints.defer('${name}', () => ${deferred})) return false;`;
}

const source = join(ROOT, 'src');
const marked = new Map(
  readdirSync(source, { recursive: true })
    .filter((name) => name.endsWith('.ts'))
    .map((name) => [join(source, name), readFileSync(join(source, name), 'utf8')])
    .filter(([, text]) => text.includes('// failpoint:')),
);
const marks = [...marked.values()].flatMap((text) => [...text.matchAll(MARK)]);
const places = marks.map(([, name, , deferred]) => ({ name, defers: deferred !== undefined }));

function load({ path }) {
  if (path === RUNTIME) {
    return { contents: `const PLACES = ${JSON.stringify(places)};${readFileSync(path, 'utf8')}` };
  }
  if (!marked.has(path)) return undefined;
  const header = `import * as failpoints from ${JSON.stringify(RUNTIME)};`;
  return { contents: header + marked.get(path).replace(MARK, codeOf), loader: 'ts' };
}

const folder = resolve(process.argv[2]);
for (const name of ['bin', 'dist/bin', 'package.json']) {
  cpSync(join(ROOT, name), join(folder, name), { recursive: true });
}
symlinkSync(join(ROOT, 'node_modules'), join(folder, 'node_modules'));
await buildBundle('etcd.cjs', {
  folder: join(folder, 'dist', 'bin'),
  testPlugins: [{ name: 'failpoints', setup: ({ onLoad }) => onLoad({ filter: /./ }, load) }],
});
