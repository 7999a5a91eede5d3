// Checks the direction of imports for tidy.ts: no cycle among files, none among sibling folders of
// src/, and a fixed order among the folders of src/server/. Type imports and import() count.

/** Maps each file or folder to those that it imports. */
type Graph = ReadonlyMap<string, Iterable<string>>;

/** A folder imports only folders before it in this list. */
const SERVER_FOLDERS = [
  'metrics',
  'state',
  'requests',
  'consensus',
  'leases',
  'membership',
  'maintenance',
  'boot',
  'snapshots',
  'replication',
  'backup',
].map((name) => `src/server/${name}/`);

export function importOrderViolations(files: Graph): string[] {
  const violations: string[] = [];
  const folders = new Map<string, Set<string>>();
  for (const [path, targets] of files) {
    if (!path.startsWith('src/') || path.endsWith('.test.ts')) continue;
    for (const target of targets) {
      const [from, to] = siblingsOf(path, target);
      if (!from.endsWith('/')) continue;
      if (to.endsWith('/')) folders.set(from, (folders.get(from) ?? new Set()).add(to));
      if (!/^src\/server\/[^/]+\/$/.test(from)) continue;
      const allowed = SERVER_FOLDERS.slice(0, SERVER_FOLDERS.indexOf(from) + 1);
      if (!allowed.includes(to))
        violations.push(`${path}: imports ${target}: not an earlier server folder`);
    }
  }
  const cycles = [...cyclesOf(files), ...cyclesOf(folders)];
  return [...violations, ...cycles.map((cycle) => `import cycle: ${cycle.join(' -> ')}`)];
}

/** Cuts two paths after the first component in which they differ. Folders keep their slash. */
function siblingsOf(first: string, second: string): string[] {
  const both = [first, second].map((path) => path.split(/(?<=\/)/));
  const depth = both[0].findIndex((part, i) => part !== both[1][i]);
  return both.map((parts) => parts.slice(0, depth + 1).join(''));
}

function cyclesOf(graph: Graph): string[][] {
  const visited = new Set<string>();
  const cycles: string[][] = [];
  const walk = (node: string, trail: readonly string[]): void => {
    if (trail.includes(node)) cycles.push([...trail.slice(trail.indexOf(node)), node]);
    if (visited.has(node)) return;
    visited.add(node);
    for (const target of graph.get(node) ?? []) walk(target, [...trail, node]);
  };
  for (const node of graph.keys()) walk(node, []);
  return cycles;
}
