// Names the process after the program instead of Node, for pgrep, pkill, pidof, ps and top.
const { writeFileSync } = require('node:fs');

function setProcessName(name) {
  const { argv, argv0, platform } = process;
  // pidof and ps go by the command line. The title replaces it, so the title keeps the arguments.
  // etcdctl keeps its original command line, from which it reads operands that are not UTF-8.
  if (name === 'etcd' && platform !== 'win32' && !/(^|\/)etcd$/.test(argv0)) {
    process.title = [name, ...argv.slice(2)].join(' ');
  }
  try {
    if (platform === 'linux') writeFileSync('/proc/self/comm', name);
  } catch {
    // A sandbox may hide /proc or make it read-only.
  }
}

module.exports = { setProcessName };
