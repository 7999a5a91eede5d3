// The files of a virtual machine as the operator's shell sees them. Each change takes effect at once.

import { createHash } from 'node:crypto';
import { posix } from 'node:path';
import { bytesEqual } from '../../../../src/base/bytes.js';
import type { TreeNode } from '../../../../src/host/memory/file-tree.js';
import { SimDrive } from '../../../../src/sim/world/sim-drive.js';
import type { SimInode } from '../../../../src/sim/world/sim-inode.js';

export const TEMPORARY_DIRECTORY = '/tmp';
const FILE_PERMISSIONS = 0o644;
/** The allocation unit of SparseBytes. */
const BLOCK_BYTES = 16_384;
const ZEROS = new Uint8Array(BLOCK_BYTES);

type Entry = readonly [path: string, node: TreeNode<SimInode>];

export class Volume {
  readonly drive = new SimDrive();
  readonly home: string;
  isFull = false;

  constructor(home: string) {
    this.home = home;
    this.drive.makeDirectory(home);
    this.drive.makeDirectory(TEMPORARY_DIRECTORY);
  }

  resolve(path: string): string {
    return posix.resolve(this.home, path);
  }

  isFullAt(path: string): boolean {
    return this.isFull && `${this.resolve(path)}/`.startsWith(`${this.home}/`);
  }

  move(from: string, to: string): void {
    this.drive.rename(this.resolve(from), this.prepareTarget(to));
  }

  copy(from: string, to: string, target: Volume): void {
    const entries = [...this.walk(from)];
    if (entries.length === 0) throw new Error(`cannot copy ${from}: it does not exist`);
    const root = target.prepareTarget(to);
    for (const [name, node] of entries) {
      const path = posix.join(root, name);
      if (node.kind === 'directory') {
        target.drive.makeDirectory(path);
        target.drive.tree.directory(path, 'cp').permissions = node.permissions;
        continue;
      }
      const inode = target.createFile(path, node.permissions);
      resize(inode, node.content.view.sizeBytes);
      for (const [at, bytes] of allocatedBlocks(node.content)) inode.overwriteEverywhere(bytes, at);
    }
  }

  remove(path: string): void {
    this.drive.removeTree(this.resolve(path));
  }

  /** The drive makes a new directory durable at once, and a power loss must not apply an earlier removal to it. */
  syncRemovalOf(path: string): void {
    const { dir, base } = posix.parse(this.resolve(path));
    const parent = this.drive.tree.find(dir);
    if (parent?.kind !== 'directory') return;
    const removals = [...this.drive.changesOf(parent)].filter(
      ({ from, to }) => !to && from?.name === base,
    );
    this.drive.finishSync(new Set(removals));
  }

  list(directory: string): string[] {
    const files = [...this.walk(directory)].filter(([name, { kind }]) => name && kind === 'file');
    return files.map(([name]) => name).sort();
  }

  read(path: string): Uint8Array | undefined {
    const view = this.drive.inodeAt(this.resolve(path))?.view;
    if (view === undefined) return undefined;
    const bytes = new Uint8Array(view.sizeBytes);
    view.read(bytes, 0);
    return bytes;
  }

  /** An existing file keeps its inode, so a process that has it open sees the change. */
  write(path: string, bytes: Uint8Array): void {
    const inode =
      this.drive.inodeAt(this.resolve(path)) ??
      this.createFile(this.prepareTarget(path), FILE_PERMISSIONS);
    inode.overwriteEverywhere(bytes, 0);
    resize(inode, bytes.length);
  }

  /** A hole counts as zeros. */
  fingerprint(directory: string): string {
    const hash = createHash('sha1');
    for (const [name, node] of this.walk(directory)) {
      if (name === '' && node.kind === 'directory') continue;
      hash.update(`${name}\0${node.kind === 'file' ? node.content.view.sizeBytes : '/'}\0`);
      if (node.kind === 'directory') continue;
      for (const [at, bytes] of allocatedBlocks(node.content))
        if (!bytesEqual(bytes, ZEROS.subarray(0, bytes.length)))
          hash.update(`${at}\0`).update(bytes);
    }
    return hash.digest('hex');
  }

  /** Creates the parent directories, and returns the absolute path. */
  private prepareTarget(path: string): string {
    const target = this.resolve(path);
    if (this.drive.tree.find(target) !== undefined) throw new Error(`${path} already exists`);
    this.drive.makeDirectory(posix.dirname(target));
    return target;
  }

  private createFile(path: string, permissions: number): SimInode {
    const { parent, name } = this.drive.tree.place(path, 'open');
    const node = this.drive.createFile({ directory: parent, name }, permissions);
    if (node.kind !== 'file') throw new Error(`${path} is not a file`);
    return node.content;
  }

  /** The node at `root` under an empty name, and everything below it, parents first. */
  private *walk(root: string, name = ''): Generator<Entry> {
    const node = this.drive.tree.find(posix.join(this.resolve(root), name));
    if (node === undefined) return;
    yield [name, node];
    if (node.kind === 'file') return;
    for (const child of [...node.entries.keys()].sort())
      yield* this.walk(root, posix.join(name, child));
  }
}

function resize(inode: SimInode, sizeBytes: number): void {
  inode.finish(inode.issueTruncate(sizeBytes), true);
}

/** Reuses one buffer. */
function* allocatedBlocks({ view }: SimInode): Generator<readonly [number, Uint8Array]> {
  const block = new Uint8Array(BLOCK_BYTES);
  for (let at = 0; at < view.sizeBytes; at += BLOCK_BYTES)
    if (view.holeBytes(at, 1) === 0) yield [at, block.subarray(0, view.read(block, at))];
}
