// The drive under a simulated member: it stays when the member crashes. Files are SimInodes; this
// file adds the names, which are durable apart from the content: a creation, renaming or removal is
// on the platter only after a sync of its directory.
//
// A crash keeps a seeded choice of the name changes that were not synced, in their order. One that
// was lost takes with it the later ones that touch the same name, as a directory block would;
// others are free to survive alone. This is harsher than ext4, whose journal keeps the order of all
// of them, and what POSIX allows: a program that is right here is right there.
//
// Directories themselves are durable as soon as they are made (the port promises it).

import {
  type Directory,
  FileTree,
  newDirectory,
  type TreeNode,
} from '../../host/memory/file-tree.js';
import type { Prng } from '../../host/prng.js';
import { newZeroChunk } from '../../host/memory/sparse-bytes.js';
import { type Leftovers, SimInode } from './sim-inode.js';

type Names = Map<string, TreeNode<SimInode>>;

/** One place of a directory before or after a change. */
interface NamePlace {
  readonly directory: Directory<SimInode>;
  readonly name: string;
}

interface NameChange {
  /** The name that goes, if one goes. */
  readonly from: NamePlace | undefined;
  /** The name that comes, if one comes; with the node that it then names. */
  readonly to: (NamePlace & { readonly node: TreeNode<SimInode> }) | undefined;
}

export interface SimDriveOptions {
  /** Writes that would need more fail with ENOSPC. */
  readonly capacityBytes?: number;
}

export class SimDrive {
  readonly tree = new FileTree<SimInode>(newDirectory());
  capacityBytes: number;
  /** Whether its files count as cached by the kernel. By default, the host does not say. */
  isCached: (() => boolean) | undefined;
  /** Grows when names became durable. */
  durableNamesVersion = 0;
  private readonly zeros = newZeroChunk();
  /** What each directory holds on the platter. */
  private durableNames = new Map<Directory<SimInode>, Names>();
  private nameChanges: NameChange[] = [];

  constructor(options: SimDriveOptions = {}) {
    this.capacityBytes = options.capacityBytes ?? Number.POSITIVE_INFINITY;
    this.durableNames.set(this.tree.root, new Map());
  }

  createFile(place: NamePlace, permissions: number): TreeNode<SimInode> {
    const node = { kind: 'file', content: new SimInode(this.zeros), permissions } as const;
    this.change({ from: undefined, to: { ...place, node } });
    return node;
  }

  makeDirectory(path: string): void {
    this.tree.makeDirectory(path, (parent, name, directory) => {
      this.durableNames.get(parent)?.set(name, directory);
      this.durableNames.set(directory, new Map());
    });
  }

  rename(from: string, to: string): void {
    const { source, target, node } = this.tree.renamePlaces(from, to);
    this.change({
      from: { directory: source.parent, name: source.name },
      to: { directory: target.parent, name: target.name, node },
    });
  }

  remove(path: string): void {
    const { parent, name } = this.tree.removePlace(path);
    this.change({ from: { directory: parent, name }, to: undefined });
  }

  removeTree(path: string): void {
    if (this.tree.find(path) === undefined) return;
    const { parent, name } = this.tree.place(path, 'rm');
    this.change({ from: { directory: parent, name }, to: undefined });
  }

  /** The name changes that a sync of this directory, issued now, covers. */
  changesOf(directory: Directory<SimInode>): ReadonlySet<NameChange> {
    return new Set(
      this.nameChanges.filter(
        ({ from, to }) => from?.directory === directory || to?.directory === directory,
      ),
    );
  }

  finishSync(covered: ReadonlySet<NameChange>): void {
    this.durableNamesVersion++;
    for (const change of this.nameChanges) if (covered.has(change)) this.makeDurable(change);
    this.nameChanges = this.nameChanges.filter((change) => !covered.has(change));
  }

  /**
   * A drive in the same state that goes its own way: what would a crash do at this moment? Only
   * what changes later costs anything. Files that are open stay with this one.
   */
  copy(): SimDrive {
    const twin = new SimDrive({ capacityBytes: this.capacityBytes });
    const copier = new NodeCopier(this.zeros);
    copier.fill(this.tree.root, twin.tree.root);
    twin.durableNames = new Map(
      [...this.durableNames].map(([directory, names]) => [
        copier.directory(directory),
        new Map([...names].map(([name, node]) => [name, copier.node(node)])),
      ]),
    );
    twin.nameChanges = this.nameChanges.map(({ from, to }) => ({
      from: from && { ...from, directory: copier.directory(from.directory) },
      to: to && { ...to, directory: copier.directory(to.directory), node: copier.node(to.node) },
    }));
    return twin;
  }

  /** The power fails: from now on the drive shows what a new boot finds. */
  crash(prng: Prng, leftovers: Leftovers = {}): void {
    const lost = new Map<Directory<SimInode>, Set<string>>();
    for (const change of this.nameChanges) {
      const places = [change.from, change.to].filter((place) => place !== undefined);
      const isTouched = places.some(({ directory, name }) => lost.get(directory)?.has(name));
      const survives = leftovers.done === undefined ? prng.chance(1, 2) : leftovers.done === 'all';
      if (!isTouched && survives) {
        this.makeDurable(change);
        continue;
      }
      for (const { directory, name } of places) {
        const names = lost.get(directory) ?? new Set();
        lost.set(directory, names.add(name));
      }
    }
    this.nameChanges = [];
    this.reboot(prng, leftovers);
  }

  /** The process is killed; the page cache stays, and with it every name. */
  kill(prng: Prng): void {
    this.visit((inode) => inode.kill(prng));
  }

  /** The file that has this name after a power loss for sure. */
  durableInodeAt(path: string): SimInode | undefined {
    let node: TreeNode<SimInode> | undefined = this.tree.root;
    for (const part of path.split('/')) {
      if (part === '') continue;
      if (node?.kind !== 'directory') return undefined;
      node = this.durableNames.get(node)?.get(part);
    }
    return node?.kind === 'file' ? node.content : undefined;
  }

  /** Space that the files take, removed ones that are still open left out. */
  usedBytes(): number {
    let usedBytes = 0;
    this.visit((inode) => {
      usedBytes += inode.view.allocatedBytes;
    });
    return usedBytes;
  }

  /** The file at `path`, for tests that look or damage. */
  inodeAt(path: string): SimInode | undefined {
    const node = this.tree.find(path);
    return node?.kind === 'file' ? node.content : undefined;
  }

  /** Calls `look` for every file that has a name, in the order of the names. */
  visit(look: (inode: SimInode) => void): void {
    const waiting: TreeNode<SimInode>[] = [this.tree.root];
    const seen = new Set<SimInode>();
    for (let node = waiting.pop(); node !== undefined; node = waiting.pop()) {
      if (node.kind === 'directory') {
        const names = [...node.entries].sort(([a], [b]) => (a < b ? -1 : 1));
        for (const [, child] of names) waiting.push(child);
      } else if (!seen.has(node.content)) {
        seen.add(node.content);
        look(node.content);
      }
    }
  }

  private change(change: NameChange): void {
    if (change.from !== undefined) change.from.directory.entries.delete(change.from.name);
    if (change.to !== undefined) {
      const { directory, name, node } = change.to;
      directory.entries.set(name, node);
      if (node.kind === 'file') node.content.name = name;
    }
    this.nameChanges.push(change);
  }

  private makeDurable({ from, to }: NameChange): void {
    if (from !== undefined) this.durableNames.get(from.directory)?.delete(from.name);
    if (to !== undefined) this.durableNames.get(to.directory)?.set(to.name, to.node);
  }

  /** Every directory shows its durable names again, every file its surviving content. */
  private reboot(prng: Prng, leftovers: Leftovers): void {
    for (const [directory, names] of this.durableNames) {
      directory.entries.clear();
      for (const [name, node] of names) directory.entries.set(name, node);
    }
    this.visit((inode) => inode.crash(prng, leftovers));
  }
}

/** Copies directories and files; what had two names, or none any more, stays one. */
class NodeCopier {
  private readonly zeros: Uint8Array<ArrayBuffer>;
  private readonly twins = new Map<TreeNode<SimInode>, TreeNode<SimInode>>();

  constructor(zeros: Uint8Array<ArrayBuffer>) {
    this.zeros = zeros;
  }

  node(node: TreeNode<SimInode>): TreeNode<SimInode> {
    if (node.kind === 'directory') return this.directory(node);
    const known = this.twins.get(node);
    if (known !== undefined) return known;
    const twin = { ...node, content: node.content.copy(this.zeros) };
    this.twins.set(node, twin);
    return twin;
  }

  directory(directory: Directory<SimInode>): Directory<SimInode> {
    const known = this.twins.get(directory);
    if (known?.kind === 'directory') return known;
    const twin = newDirectory<SimInode>();
    this.fill(directory, twin);
    return twin;
  }

  fill(directory: Directory<SimInode>, twin: Directory<SimInode>): void {
    this.twins.set(directory, twin);
    twin.permissions = directory.permissions;
    for (const [name, node] of directory.entries) twin.entries.set(name, this.node(node));
  }
}
