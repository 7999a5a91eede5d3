// Checks the direction of imports for tidy.ts: no cycle among files, none among sibling folders of
// src/, and a fixed order among the folders of src/server/ and src/client/.
// Type imports and import() count.

/** Maps each file or folder to those that it imports. */
type Graph = ReadonlyMap<string, Iterable<string>>;

/** A folder imports only folders before it in its list. */
const FOLDER_ORDERS: Readonly<Record<string, string>> = {
  server:
    'metrics v2-store state examination requests consensus failover leases membership reclaim maintenance origin snapshots boot repair replication backup',
  client: 'calls transport streams keyspace recipes admin web',
};

export function importOrderViolations(files: Graph): string[] {
  const violations: string[] = [];
  const folders = new Map<string, Set<string>>();
  for (const [path, targets] of files) {
    if (!path.startsWith('src/') || path.endsWith('.test.ts')) continue;
    for (const target of targets) {
      const [from, to] = siblingsOf(path, target);
      if (!from.endsWith('/')) continue;
      if (to.endsWith('/')) folders.set(from, (folders.get(from) ?? new Set()).add(to));
      const [, module, folder, rest] = from.split('/');
      const order = rest === '' ? FOLDER_ORDERS[module]?.split(' ') : undefined;
      // The client's entry points are above its folders, except for those that build on them.
      if (order === undefined || (!to.endsWith('/') && /^(admin|web)$/.test(folder))) continue;
      if (!order.slice(0, order.indexOf(folder) + 1).includes(to.split('/')[2]))
        violations.push(`${path}: imports ${target}: not an earlier ${module} folder`);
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
