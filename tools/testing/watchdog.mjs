// Ends a suite that hangs, and reports which of its processes were still running.
//
// Plain JavaScript because it must run before anything is built.
import { spawnSync } from 'node:child_process';

const COLUMNS = ['pid', 'ppid', 'etime', 'time', 'args'];

/** The process and its descendants, parents first. Only the process itself where `ps` is missing. */
function processTree(pid) {
  const { stdout } = spawnSync('ps', [
    '-A',
    '-ww',
    ...COLUMNS.flatMap((name) => ['-o', `${name}=`]),
  ]);
  const all = `${stdout ?? ''}`.split('\n').map((line) => {
    const [id, parent] = line.trim().split(/\s+/, 2).map(Number);
    return { id, parent, line };
  });
  const tree = [all.find(({ id }) => id === pid) ?? { id: pid, line: String(pid) }];
  for (const { id } of tree) tree.push(...all.filter(({ parent }) => parent === id));
  return tree;
}

/** Kills `child` and its descendants unless its output has ended within `timeoutMs`. */
export function watchSuite(child, timeoutMs, report) {
  const timer = setTimeout(() => {
    const hasExited = child.exitCode !== null || child.signalCode !== null;
    const tree = hasExited ? [] : processTree(child.pid);
    const lines = hasExited
      ? ['the suite has exited, but a process that it started holds its output open']
      : [COLUMNS.join(' '), ...tree.map(({ line }) => line.slice(0, 300))];
    report(`${lines.join('\n')}\ntimed out after ${timeoutMs / 1000} s\n`);
    for (const { id } of tree) {
      try {
        process.kill(id, 'SIGKILL');
      } catch {
        // It has exited since it was listed.
      }
    }
    // An orphan is not in the tree, and may keep the pipes open.
    child.stdout.destroy();
    child.stderr.destroy();
  }, timeoutMs);
  child.on('close', () => clearTimeout(timer));
}
