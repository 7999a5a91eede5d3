// Bundles each program and library into one file under dist/bin/, so that it starts without loading
// hundreds of modules. Dependencies stay external and are loaded from node_modules.
import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { builtinModules } from 'node:module';
import { join } from 'node:path';
import { build } from 'esbuild';
import { ROOT } from './install.mjs';
import { WEB_MESSAGES } from './web-messages.mjs';

const OUTPUT = join(ROOT, 'dist', 'bin');

/**
 * Bundle name to entry point. Programs are CommonJS, which can start from a code cache.
 * Libraries are CommonJS so that `import` and `require` share one instance of each class.
 */
const BUNDLES = {
  'etcd.cjs': 'src/cli/etcd/etcd.ts',
  'etcd-proxy.mjs': 'src/cli/proxy/etcd-proxy.ts',
  'etcdctl.cjs': 'src/cli/etcdctl/etcdctl.ts',
  'etcdutl.cjs': 'src/cli/etcdutl/etcdutl.ts',
  'snapshot-commands.cjs': 'src/cli/etcdutl/snapshot-commands.ts',
  'client.cjs': 'src/client/client.ts',
  'web.cjs': 'src/client/web/web.ts',
  'web.mjs': 'src/client/web/web.ts',
  'embed.cjs': 'src/embed/etcd.ts',
  'password-worker.js': 'src/host/node/password-worker.ts',
  'yaml-text.cjs': 'src/cli/etcd/yaml-text.ts',
  's3-driver.cjs': 'src/host/node/backup/s3-driver.ts',
  'raft.cjs': 'src/raft/raft.ts',
};

/** Bundles with a code cache, and the V8 flags that their launchers run them with. */
const CACHED = {
  'etcd.cjs': process.execve && process.platform !== 'win32' ? ['--max-semi-space-size=16'] : [],
  'etcdctl.cjs': [],
  'etcdutl.cjs': [],
};

export const BUNDLE_SETTINGS = {
  absWorkingDir: ROOT,
  platform: 'node',
  target: 'node20',
  bundle: true,
  legalComments: 'none',
  logLevel: 'error',
};

/** Loads the modules that match `filter` from another bundle instead of including them. */
function separateBundle(filter, path) {
  return {
    name: 'separate-bundle',
    setup: ({ onResolve }) => onResolve({ filter }, () => ({ path, external: true })),
  };
}

/** An application may bundle a library into an ES module, where `require` does not exist. */
const BUILTINS_WITHOUT_REQUIRE = {
  name: 'builtins-without-require',
  setup({ onResolve, onLoad }) {
    const filter = new RegExp(`^node:|^(${builtinModules.join('|')})$`);
    onResolve({ filter }, ({ path, namespace }) =>
      namespace === 'builtin'
        ? { path, external: true }
        : { path, namespace: 'builtin', sideEffects: false },
    );
    onLoad({ filter: /^/, namespace: 'builtin' }, ({ path }) => ({
      contents: `module.exports = process.getBuiltinModule?.('${path}') ?? require('${path}');`,
    }));
  },
};

export function licenseOf(name) {
  const paths = ['LICENSE', 'LICENSE.md'].map((file) => join(ROOT, 'node_modules', name, file));
  const path = paths.find(existsSync);
  if (path !== undefined) return readFileSync(path, 'utf8');
  const manifest = readFileSync(join(ROOT, 'node_modules', name, 'package.json'), 'utf8');
  return `SPDX-License-Identifier: ${JSON.parse(manifest).license}\n`;
}

/** The licenses of the packages in a bundle, each text once. */
function bundledLicenses({ inputs }) {
  const names = Object.keys(inputs).flatMap(
    (path) => /node_modules\/((?:@[^/]+\/)?[^/]+)/.exec(path)?.[1] ?? [],
  );
  const byText = new Map();
  for (const name of new Set(names)) {
    const text = licenseOf(name);
    byText.set(text, [...(byText.get(text) ?? []), name]);
  }
  return [...byText].map(([text, packages]) => `# ${packages.join(', ')}\n\n${text}`).join('\n');
}

/** A string literal with the password worker and bcryptjs as one script. */
export async function passwordWorkerLiteral() {
  const { outputFiles } = await build({
    ...BUNDLE_SETTINGS,
    entryPoints: [BUNDLES['password-worker.js']],
    banner: { js: `/*\n${licenseOf('bcryptjs')}*/` },
    minify: true,
    write: false,
  });
  return JSON.stringify(outputFiles[0].text);
}

function consoleLiteral() {
  const folder = join(OUTPUT, 'console');
  const files = readdirSync(folder).map((name) => [name, readFileSync(join(folder, name), 'utf8')]);
  return JSON.stringify(Object.fromEntries(files));
}

/** Selects the inlined worker only after an application's bundler has moved the code. */
async function embedBanner() {
  return `'use strict';
const isInPackage = typeof __filename === 'string' && /dist.bin.embed\\.cjs$/.test(__filename);
const moduleUrl = isInPackage ? require('node:url').pathToFileURL(__filename).href : undefined;
const inlinedPasswordWorker = isInPackage ? undefined : ${await passwordWorkerLiteral()};`;
}

async function settingsOf(name) {
  switch (name) {
    case 'etcd.cjs':
      return {
        banner: {
          js: `'use strict';const moduleUrl = require('node:url').pathToFileURL(__filename).href;`,
        },
        define: { 'import.meta.url': 'moduleUrl', INLINED_CONSOLE: consoleLiteral() },
        plugins: [separateBundle(/\/yaml-text\.js$/, './yaml-text.cjs')],
      };
    case 'etcdctl.cjs':
      return {
        supported: { 'dynamic-import': false },
        plugins: [separateBundle(/\/snapshot-commands\.js$/, './snapshot-commands.cjs')],
      };
    case 'embed.cjs':
      return {
        banner: { js: await embedBanner() },
        define: {
          'import.meta.url': 'moduleUrl',
          INLINED_CONSOLE: consoleLiteral(),
          INLINED_PASSWORD_WORKER: 'inlinedPasswordWorker',
        },
        // A second copy of the client would have its own EtcdError class.
        plugins: [
          separateBundle(/\/client\/client\.js$/, './client.cjs'),
          BUILTINS_WITHOUT_REQUIRE,
        ],
      };
    case 'web.cjs':
    case 'web.mjs':
      return {
        platform: 'neutral',
        target: 'es2022',
        minify: true,
        inject: ['tools/web-buffer.mjs'],
        plugins: [WEB_MESSAGES],
      };
    case 's3-driver.cjs':
      // Only the SDK's ES modules can be tree-shaken.
      return {
        packages: 'bundle',
        mainFields: ['module', 'main'],
        minify: true,
        keepNames: true,
        sourcemap: false,
        metafile: true,
        plugins: [BUILTINS_WITHOUT_REQUIRE],
      };
    case 'client.cjs':
    case 'raft.cjs':
      return { plugins: [BUILTINS_WITHOUT_REQUIRE] };
    default:
      return {};
  }
}

function writeCodeCache(name) {
  // esbuild escapes other characters in strings, but not in comments and regular expressions.
  const path = join(OUTPUT, name);
  const escaped = (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;
  writeFileSync(path, readFileSync(path, 'utf8').replace(/[\u0080-\uffff]/g, escaped));
  const args = [
    ...CACHED[name],
    join(ROOT, 'tools', 'write-code-cache.mjs'),
    name.replace('.cjs', ''),
  ];
  execFileSync(process.execPath, args);
}

/** The console must be built first. */
export async function buildBundles({ onlyMissing }) {
  for (const [name, entry] of Object.entries(BUNDLES)) {
    const outfile = join(OUTPUT, name);
    if (onlyMissing && existsSync(outfile)) continue;
    const { plugins = [], ...settings } = await settingsOf(name);
    const { metafile } = await build({
      ...BUNDLE_SETTINGS,
      entryPoints: [entry],
      outfile,
      format: name.endsWith('.cjs') ? 'cjs' : 'esm',
      packages: 'external',
      sourcemap: 'linked',
      // Cached code cannot use import().
      supported: { 'dynamic-import': !(name in CACHED) },
      ...settings,
      plugins: [...plugins, separateBundle(/\/s3-driver\.js$/, './s3-driver.cjs')],
    });
    if (metafile) writeFileSync(`${outfile}.LICENSES.txt`, bundledLicenses(metafile));
    if (name in CACHED) writeCodeCache(name);
  }
}
