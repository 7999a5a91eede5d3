// The tier of each test file. It follows from the file's path alone, so that a tier runs the same
// tests on every machine.

export const TIERS = ['quick', 'slow', 'ecosystem', 'deep'];

/** Every other folder belongs to the slow tier. */
const FOLDERS = {
  quick: ['src', 'tools', 'test/contract', 'test/scenarios'],
  ecosystem: [
    'test/interop/clients',
    'test/interop/deployment',
    'test/interop/etcd/switch',
    'test/interop/kubernetes',
    'test/interop/package',
  ],
  deep: ['test/big'],
};

/**
 * @param {string} file A built test file, relative to the checkout and with forward slashes.
 * @param {string[]} folders
 */
export function isIn(file, ...folders) {
  return folders.some((folder) => file.startsWith(`dist/${folder}/`));
}

/**
 * The tier in the name, as in `wal.slow.test.js`, or else that of the folder.
 * @param {string} file
 */
export function tierOf(file) {
  const named = /\.([a-z]+)\.test\.js$/.exec(file)?.[1];
  if (named === undefined)
    return Object.keys(FOLDERS).find((tier) => isIn(file, ...FOLDERS[tier])) ?? 'slow';
  if (TIERS.includes(named)) return named;
  throw new Error(`${file}: "${named}" is not a tier; the tiers are ${TIERS.join(', ')}`);
}
