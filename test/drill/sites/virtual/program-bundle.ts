// Bundles the sources of a checkout's etcd, etcdctl and etcdutl for the virtual site.
//
// The bundle is a CommonJS function body, so its caller supplies `require` and the globals. The
// statements of each entry file become a function that runs once per process. All other modules are
// shared by the processes: the codebase has no module-level mutable state, and V8 optimizes them once.

import { createHash } from 'node:crypto';
import {
  existsSync,
  mkdirSync,
  readFileSync,
  realpathSync,
  renameSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { compileFunction } from 'node:vm';
import type { Plugin } from 'esbuild';
import { ROOT } from '../../../harness/oracles.js';

const PROGRAM_NAMES = ['etcd', 'etcdctl', 'etcdutl'] as const;
export type ProgramName = (typeof PROGRAM_NAMES)[number];
export type Programs = Readonly<Record<ProgramName, () => void>>;

export interface Substitutes {
  /** By the name of a Node.js module, or by the path of a source file such as `src/host/host.js`. */
  readonly modules: Readonly<Record<string, object>>;
  /** What stands in for any other package or Node.js module. */
  readonly otherModule: (name: string) => object;
  readonly globals: Readonly<Record<string, unknown>>;
}

interface Bundle {
  readonly inputs: readonly string[];
  readonly code: string;
}

const THIS_FILE = fileURLToPath(import.meta.url);
const CACHE = join(ROOT, 'dist', 'drill');
/** Members of global objects, and the keys of `Substitutes.globals` that replace them. */
const GLOBAL_MEMBERS = {
  'globalThis.process': 'process',
  'Math.random': 'mathRandom',
  'AbortSignal.timeout': 'abortSignalTimeout',
  'Error.captureStackTrace': 'captureStackTrace',
};
/** Constants of src/base/limits.ts. At their real sizes they take most of the CPU time of a start. */
const SMALLER_LIMITS = { WAL_SEGMENT_BYTES: 524_288, PAGE_CACHE_BYTES: 1_048_576 };

/** The result compiles the bundle at its first call. */
export async function loadPrograms(
  checkout: string,
  substitutes: Substitutes,
): Promise<() => Programs> {
  const replaced = Object.keys(substitutes.modules);
  const key = createHash('sha1')
    .update([checkout, ...replaced].join())
    .digest('hex');
  const filename = join(CACHE, `programs-${key.slice(0, 8)}.cjs`);
  const code =
    readIfFresh(filename) ?? store(filename, await bundle(realpathSync(checkout), replaced));
  let programs: Programs | undefined;
  return () => {
    programs ??= evaluate(code, filename, substitutes);
    return programs;
  };
}

function evaluate(code: string, filename: string, substitutes: Substitutes): Programs {
  const { modules, otherModule, globals } = substitutes;
  const module = { exports: {} };
  const require = (name: string): object => modules[name] ?? otherModule(name);
  const parameters = { module, require, ...globals };
  compileFunction(code, Object.keys(parameters), { filename })(...Object.values(parameters));
  return module.exports as Programs;
}

/** The first line lists the inputs. */
function readIfFresh(path: string): string | undefined {
  if (!existsSync(path)) return undefined;
  const builtMs = statSync(path).mtimeMs;
  const text = readFileSync(path, 'utf8');
  const inputs: string[] = JSON.parse(text.slice('//'.length, text.indexOf('\n')));
  const isOlder = (input: string): boolean =>
    (statSync(input, { throwIfNoEntry: false })?.mtimeMs ?? builtMs) < builtMs;
  return inputs.every(isOlder) ? text : undefined;
}

/** Replaces the file whole, because another test process may be reading it. */
function store(path: string, { inputs, code }: Bundle): string {
  const text = `//${JSON.stringify(inputs)}\n${code}`;
  mkdirSync(CACHE, { recursive: true });
  writeFileSync(`${path}.${process.pid}`, text);
  renameSync(`${path}.${process.pid}`, path);
  return text;
}

/** `checkout` must contain no symbolic link, because esbuild reports real paths. */
async function bundle(checkout: string, replaced: readonly string[]): Promise<Bundle> {
  const { build } = await import('esbuild');
  const exports = PROGRAM_NAMES.map((name) => `export { ${name} } from './${name}/${name}.js';`);
  const { outputFiles, metafile } = await build({
    absWorkingDir: checkout,
    stdin: { contents: exports.join('\n'), resolveDir: join(checkout, 'src/cli') },
    bundle: true,
    platform: 'node',
    target: 'node20',
    format: 'cjs',
    packages: 'external',
    banner: { js: "'use strict';" },
    define: { ...GLOBAL_MEMBERS, 'import.meta.url': 'undefined' },
    // A native import() would load the real module.
    supported: { 'dynamic-import': false },
    plugins: [entriesAsFunctions(), smallerLimits(), externalSources(checkout, replaced)],
    metafile: true,
    write: false,
    logLevel: 'error',
  });
  const sources = Object.keys(metafile.inputs).filter((input) => input !== '<stdin>');
  const inputs = [THIS_FILE, ...sources.map((source) => join(checkout, source))];
  return { inputs, code: outputFiles[0].text };
}

function entriesAsFunctions(): Plugin {
  return {
    name: 'entries-as-functions',
    setup({ onLoad }) {
      for (const name of PROGRAM_NAMES) {
        onLoad({ filter: new RegExp(`src.cli.${name}.${name}\\.ts$`) }, ({ path }) => {
          const source = readFileSync(path, 'utf8');
          const imports = /^import [^;]*;/gm;
          const body = source.replace(imports, '');
          const head = source.match(imports)?.join('\n');
          return { contents: `${head}\nexport function ${name}() {\n${body}\n}`, loader: 'ts' };
        });
      }
    },
  };
}

function smallerLimits(): Plugin {
  return {
    name: 'smaller-limits',
    setup: ({ onLoad }) =>
      onLoad({ filter: /src.base.limits\.ts$/ }, ({ path }) => {
        let contents = readFileSync(path, 'utf8');
        for (const [name, value] of Object.entries(SMALLER_LIMITS)) {
          const definition = new RegExp(`(?<=^export const ${name} = )[^;]+`, 'm');
          if (!definition.test(contents)) throw new Error(`${path} does not define ${name}`);
          contents = contents.replace(definition, String(value));
        }
        return { contents, loader: 'ts' };
      }),
  };
}

function externalSources(checkout: string, replaced: readonly string[]): Plugin {
  const names = replaced
    .filter((name) => name.startsWith('src/'))
    .map((name) => name.slice(name.lastIndexOf('/')));
  return {
    name: 'external-sources',
    setup: ({ onResolve }) =>
      onResolve({ filter: new RegExp(`^\\..*(${names.join('|')})$`) }, ({ path, resolveDir }) => {
        const source = relative(checkout, join(resolveDir, path)).replaceAll('\\', '/');
        return replaced.includes(source) ? { path: source, external: true } : undefined;
      }),
  };
}
