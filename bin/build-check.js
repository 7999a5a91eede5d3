// Explains an installation whose build has not run. npm 12 and Bun skip the `prepare` script of a
// dependency, and still report success.
const { existsSync } = require('node:fs');
const { dirname, join, sep } = require('node:path');

function exitIfUnbuilt(name) {
  if (typeof IS_STANDALONE !== 'undefined') return;
  const root = dirname(__dirname);
  if (existsSync(join(root, 'dist', 'bin', `${name}.cjs`))) return;
  const advice = root.split(sep).includes('node_modules')
    ? 'Install a tarball instead: "npm pack" in a clone writes one.'
    : 'Run "npm run prepare" in that directory.';
  process.stderr.write(`${name}: etcd-ts in ${root} has not been built. ${advice}\n`);
  process.exit(1);
}

module.exports = { exitIfUnbuilt };
