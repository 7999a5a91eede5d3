// The files of the web console, in dist/bin/console/. The server's bundles inline them, except
// those of the manual (build-manual.mjs).
// One script and one style sheet for all browsers since 2023, and chunks that load on demand.

import {
  cpSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { librariesIn, licenseTexts, recordLibraries } from './sbom.mjs';

const COPIED = ['index.html', 'icon.svg'];

/** A bundler keeps unused methods. `ConsoleClient` removes those that need these from its type. */
const WITHOUT_UNUSED_CLASSES = {
  name: 'without-unused-classes',
  setup({ onResolve, onLoad }) {
    const namespace = 'omitted';
    const filter = /\/(keyspace\/(watch|cache-start|shutdown)|streams\/renewal)\.js$/;
    onResolve({ filter }, ({ path }) => ({ path, namespace }));
    onLoad({ filter: /^/, namespace }, () => ({
      contents: 'export let Watch, openCache, Shutdown, Renewal, asDelta, increment;',
    }));
    // Rollback needs `kv`, but not its counters.
    onResolve({ filter: /^\.\/counter\.js$/ }, ({ path, importer }) =>
      /keyspace.kv\.ts$/.test(importer) ? { path, namespace } : undefined,
    );
    // Rollback looks up leases, but nothing opens a session.
    onResolve({ filter: /\/keyspace\/session\.js$/ }, ({ path, importer, resolveDir }) =>
      /core-scope\.ts$/.test(importer)
        ? { path, namespace: 'no-session', pluginData: resolveDir }
        : undefined,
    );
    onLoad({ filter: /^/, namespace: 'no-session' }, ({ path, pluginData: resolveDir }) => ({
      contents: `export * from '${path}'; export let openSession, awaitSession, keepAliveResponses, SESSION_CHECKS;`,
      resolveDir,
    }));
    // Only the lookup of an error's `compactRevision` needs the resuming watcher. The console never shows it.
    onResolve({ filter: /\/streams\/next-event\.js$/ }, ({ path, importer }) =>
      /keyspace.reads\.ts$/.test(importer) ? { path, namespace: 'no-lookup' } : undefined,
    );
    onLoad({ filter: /^/, namespace: 'no-lookup' }, () => ({
      contents: 'export const nextEvent = async () => undefined;',
    }));
  },
};

/** Every file that it is made of. */
export function consoleSources(root) {
  return ['console', 'format', 'client', 'base', 'wire'].flatMap((module) => {
    const folder = join(root, 'src', module);
    return readdirSync(folder, { recursive: true }).map((name) => join(folder, name));
  });
}

export async function buildConsole(root, build, isAnew) {
  const from = join(root, 'src', 'console');
  const to = join(root, 'dist', 'bin', 'console');
  const builtMs = statSync(join(to, 'console.js'), { throwIfNoEntry: false })?.mtimeMs ?? 0;
  if (!isAnew && consoleSources(root).every((path) => statSync(path).mtimeMs < builtMs)) return;
  // It imports esbuild, which a fresh clone has only now.
  const { WEB_MESSAGES, WITHOUT_WEBASSEMBLY } = await import('./web-messages.mjs');
  rmSync(to, { recursive: true, force: true });
  mkdirSync(to, { recursive: true });
  for (const name of COPIED) cpSync(join(from, name), join(to, name));
  const { metafile } = await build({
    absWorkingDir: root,
    entryPoints: [
      { in: join(from, 'main.tsx'), out: 'console' },
      { in: join(from, 'console.css'), out: 'console' },
      { in: join(from, 'styles', 'manual.css'), out: 'manual' },
    ],
    outdir: to,
    bundle: true,
    splitting: true,
    format: 'esm',
    jsx: 'automatic',
    jsxImportSource: 'preact',
    target: ['chrome111', 'firefox115', 'safari16.4'],
    inject: [join(root, 'tools', 'build', 'web-buffer.mjs')],
    plugins: [WEB_MESSAGES, WITHOUT_UNUSED_CLASSES, WITHOUT_WEBASSEMBLY],
    // Omits the declarations of class fields.
    tsconfigRaw: { compilerOptions: { useDefineForClassFields: false, alwaysStrict: true } },
    minify: true,
    legalComments: 'none',
    logLevel: 'error',
    metafile: true,
  });
  recordLibraries('console', metafile);
  writeFileSync(join(to, 'licenses.txt'), licenseTexts(librariesIn(['console'])));
}
