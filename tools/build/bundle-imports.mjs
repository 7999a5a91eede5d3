// Checks that a bundle loads only Node's built-in modules and the files that ship with it. No artefact
// has a node_modules folder, so any other import would work in a checkout and fail once installed.
import { isBuiltin } from 'node:module';
import { build } from 'esbuild';

/** The modules that the output of a build loads at run time, except Node's own. */
export function importsIn({ outputs }) {
  const paths = Object.values(outputs).flatMap(({ imports }) => imports.map(({ path }) => path));
  return [...new Set(paths)].filter((path) => !isBuiltin(path));
}

/** The same for a bundle that is already built. */
export async function importsOf(path) {
  const settings = { platform: 'node', bundle: true, external: ['*'], logLevel: 'error' };
  const { metafile } = await build({
    ...settings,
    entryPoints: [path],
    metafile: true,
    write: false,
  });
  return importsIn(metafile);
}

/** `shipped` has the names of the files beside the bundle in `artefact`. */
export function assertShipped(imports, { bundle, artefact, shipped }) {
  const missing = imports.filter((path) => !shipped.some((name) => path === `./${name}`));
  if (missing.length === 0) return;
  throw new Error(
    `${bundle} loads ${missing.join(', ')}, which would be missing from ${artefact}; ` +
      'bundle it in tools/build/build-bundles.mjs, or remove the import',
  );
}
