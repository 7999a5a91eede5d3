// Directories and files in memory: what a path names, and the errors that Linux gives when it names
// nothing or the wrong kind of thing. The memory disk and the simulator's disk are built on it;
// they add completions, durability and faults.
//
// Paths are split at '/', '.' and empty parts are dropped; '..' is refused, because no room needs
// it. A node may be open, renamed and removed at the same time: names lead to nodes, open files
// hold them.

import { assert } from '../../base/assert.js';
import { DiskError, type FileStat } from '../host.js';

export interface Directory<File> {
  readonly kind: 'directory';
  readonly entries: Map<string, TreeNode<File>>;
  permissions: number;
}

export interface FileNode<File> {
  readonly kind: 'file';
  readonly content: File;
  permissions: number;
}

export type TreeNode<File> = Directory<File> | FileNode<File>;

/** A name in a directory; the node is undefined where nothing has that name. */
export interface Place<File> {
  readonly parent: Directory<File>;
  readonly name: string;
  readonly node: TreeNode<File> | undefined;
}

export interface RenamePlaces<File> {
  readonly source: Place<File>;
  readonly target: Place<File>;
  readonly node: TreeNode<File>;
}

const DIRECTORY_PERMISSIONS = 0o700;

export class FileTree<File> {
  readonly root: Directory<File>;

  constructor(root: Directory<File> = newDirectory()) {
    this.root = root;
  }

  /** The node that `path` names, or undefined. */
  find(path: string): TreeNode<File> | undefined {
    let node: TreeNode<File> | undefined = this.root;
    for (const part of partsOf(path)) {
      if (node?.kind !== 'directory') return undefined;
      node = node.entries.get(part);
    }
    return node;
  }

  directory(path: string, call: string): Directory<File> {
    const node = this.find(path);
    if (node === undefined) throw new DiskError('ENOENT', call, path);
    if (node.kind !== 'directory') throw new DiskError('ENOTDIR', call, path);
    return node;
  }

  /** Where `path` is or would be; its parent must exist. */
  place(path: string, call: string): Place<File> {
    const parts = partsOf(path);
    const name = parts.pop();
    if (name === undefined) throw new DiskError('EINVAL', call, path);
    let parent: TreeNode<File> | undefined = this.root;
    for (const part of parts) {
      // A file on the way stays `parent`, and is refused below.
      if (parent?.kind === 'directory') parent = parent.entries.get(part);
    }
    if (parent === undefined) throw new DiskError('ENOENT', call, path);
    if (parent.kind !== 'directory') throw new DiskError('ENOTDIR', call, path);
    return { parent, name, node: parent.entries.get(name) };
  }

  /** The two places of a rename that would succeed; throws what Linux would answer otherwise. */
  renamePlaces(from: string, to: string): RenamePlaces<File> {
    const source = this.place(from, 'rename');
    const target = this.place(to, 'rename');
    const { node } = source;
    if (node === undefined) throw new DiskError('ENOENT', 'rename', from);
    const there = target.node;
    // rename(2): a file replaces a file, a directory an empty directory; a name onto itself is
    // fine.
    if (there !== undefined && there !== node) {
      if (there.kind === 'file' && node.kind === 'directory') {
        throw new DiskError('ENOTDIR', 'rename', from);
      }
      if (there.kind === 'directory') {
        if (node.kind === 'file') throw new DiskError('EISDIR', 'rename', from);
        if (there.entries.size > 0) throw new DiskError('ENOTEMPTY', 'rename', from);
      }
    }
    return { source, target, node };
  }

  /** The place of a file that may be removed. */
  removePlace(path: string): Place<File> {
    const place = this.place(path, 'unlink');
    if (place.node === undefined) throw new DiskError('ENOENT', 'unlink', path);
    if (place.node.kind === 'directory') throw new DiskError('EISDIR', 'unlink', path);
    return place;
  }

  /** Makes `path` with its parents; `made` hears of each new directory, outermost first. */
  makeDirectory(
    path: string,
    made?: (parent: Directory<File>, name: string, directory: Directory<File>) => void,
  ): void {
    let parent = this.root;
    for (const part of partsOf(path)) {
      const node = parent.entries.get(part);
      if (node?.kind === 'file') throw new DiskError('ENOTDIR', 'mkdir', path);
      const directory = node ?? newDirectory<File>();
      if (node === undefined) {
        parent.entries.set(part, directory);
        made?.(parent, part, directory);
      }
      parent = directory;
    }
  }

  list(path: string): string[] {
    return [...this.directory(path, 'scandir').entries.keys()].sort();
  }

  stat(path: string, sizes: (file: File) => { sizeBytes: number; allocatedBytes: number }) {
    const node = this.find(path);
    if (node === undefined) return undefined;
    const { kind, permissions } = node;
    const size = node.kind === 'file' ? sizes(node.content) : { sizeBytes: 0, allocatedBytes: 0 };
    return { kind, permissions, ...size } satisfies FileStat;
  }
}

export function newDirectory<File>(): Directory<File> {
  return { kind: 'directory', entries: new Map(), permissions: DIRECTORY_PERMISSIONS };
}

function partsOf(path: string): string[] {
  const parts = path.split('/').filter((part) => part !== '' && part !== '.');
  assert(!parts.includes('..'), 'in-memory paths must not contain ".."');
  return parts;
}
