// The files and directories in the v2 store of etcd 3.5, and the effect of a v2 request on them.
//
// The log also holds the requests that failed, so every condition is evaluated as Go etcd does.
// That needs its exact index, which `prevIndex` compares and in-order keys have as their name.
// Source: etcd 3.5 server/etcdserver/apply_v2.go, api/v2store/store.go.

import { cleanPath } from '../../wire/http-target.js';
import { ExpiryQueue } from './expiry-queue.js';
import type { V2Request } from './v2-requests.js';

export interface TreeNode {
  readonly path: string;
  readonly createdIndex: number;
  modifiedIndex: number;
  /** Since 1970; 0n if the node is permanent. */
  expirationNs: bigint;
  value: string;
  /** By name; undefined for a file. */
  readonly children: Map<string, TreeNode> | undefined;
}

/** Clients' keys are below this path. The membership is below /0, and v2 authentication below /2. */
export const KEYS_PATH = '/1';
const READ_ONLY_PATHS = ['/', '/0', KEYS_PATH];
/** Go etcd creates a node with an expiration before the year 2000 as permanent. */
const EXPIRATION_NS_MIN = 946_684_800_000_000_000n;

export class V2Tree {
  /** Counts the changes, including those of the membership. */
  index = 0;
  /** Release 0.3.0 left the nodes out of its snapshots, so only later changes are known. */
  isPartial = false;
  /** etcd 3.4 can change the TTL of a directory; 3.5 cannot. */
  updatesDirectories = false;
  readonly root: TreeNode = newDirectory('', 0);
  private readonly expiring = new ExpiryQueue<TreeNode>();

  constructor() {
    this.insert(newDirectory(KEYS_PATH, 0));
  }

  get(path: string): TreeNode | undefined {
    let node: TreeNode | undefined = this.root;
    for (const name of path.split('/').slice(1)) node = node?.children?.get(name);
    return node;
  }

  /** Adds the node and any missing parents. Returns false if one of them is a file. */
  insert(node: TreeNode): boolean {
    let parent = this.root;
    for (const name of node.path.split('/').slice(1, -1)) {
      const next =
        parent.children?.get(name) ?? newDirectory(`${parent.path}/${name}`, node.createdIndex);
      if (next.children === undefined) return false;
      parent.children?.set(name, next);
      parent = next;
    }
    parent.children?.set(nameOf(node), node);
    this.setExpiration(node, node.expirationNs);
    return true;
  }

  apply(request: V2Request): void {
    const { method, path } = request;
    if (method === 'SYNC') this.expire(request.timeNs);
    else if (method === 'POST')
      this.create({
        ...request,
        path: cleanPath(`${path}/${String(this.index + 1).padStart(20, '0')}`),
      });
    else if (READ_ONLY_PATHS.includes(path)) return;
    else if (method === 'PUT') this.put(request);
    else if (method === 'DELETE') this.delete(request);
  }

  private put(request: V2Request): void {
    const node = this.get(request.path);
    const isUpdate = request.prevExist ?? hasComparison(request);
    if (request.prevExist === false) this.create(request);
    else if (node === undefined) {
      if (!isUpdate && !request.refresh) this.create(request);
    } else if (isUpdate) this.update(node, request);
    else if (node.children === undefined) {
      this.remove(node);
      this.create(request.refresh ? { ...request, value: node.value } : request);
    }
  }

  private create({ path, dir, value, expirationNs }: V2Request): void {
    if (this.get(path) !== undefined) return;
    const node = {
      ...newDirectory(path, this.index + 1),
      ...(!dir && { value, children: undefined }),
      expirationNs: expirationNs < EXPIRATION_NS_MIN ? 0n : expirationNs,
    };
    if (this.insert(node)) this.index++;
  }

  private update(node: TreeNode, request: V2Request): void {
    if (!matches(node, request)) return;
    if (node.children === undefined) {
      node.modifiedIndex = this.index + 1;
      if (!request.refresh) node.value = request.value;
    } else if (!this.updatesDirectories || request.value !== '') return;
    this.index++;
    this.setExpiration(node, request.expirationNs);
  }

  private delete(request: V2Request): void {
    const node = this.get(request.path);
    if (node === undefined || !matches(node, request)) return;
    const { children } = node;
    if (children !== undefined && !request.recursive && !(request.dir && children.size === 0))
      return;
    this.remove(node);
    this.index++;
  }

  private expire(nowNs: bigint): void {
    for (const node of this.expiring.due(nowNs)) {
      // A node that went with its directory is no change of its own.
      if (!this.expiring.has(node)) continue;
      this.remove(node);
      this.index++;
    }
  }

  private setExpiration(node: TreeNode, expirationNs: bigint): void {
    node.expirationNs = expirationNs;
    if (expirationNs === 0n) this.expiring.delete(node);
    else this.expiring.set(node);
  }

  private remove(node: TreeNode): void {
    this.get(node.path.slice(0, node.path.lastIndexOf('/')))?.children?.delete(nameOf(node));
    for (const each of subtree(node)) this.expiring.delete(each);
  }
}

/** The node and its descendants, parents first, without the subtrees that `includes` rejects. */
export function subtree(node: TreeNode, includes?: (node: TreeNode) => boolean): TreeNode[] {
  const nodes = [node];
  for (const { children } of nodes)
    for (const child of children?.values() ?? []) if (includes?.(child) ?? true) nodes.push(child);
  return nodes;
}

export function nameOf({ path }: TreeNode): string {
  return path.slice(path.lastIndexOf('/') + 1);
}

function newDirectory(path: string, index: number): TreeNode {
  const children = new Map<string, TreeNode>();
  return { path, createdIndex: index, modifiedIndex: index, expirationNs: 0n, value: '', children };
}

function hasComparison({ prevIndex, prevValue }: V2Request): boolean {
  return prevIndex > 0 || prevValue !== '';
}

function matches(node: TreeNode, request: V2Request): boolean {
  if (node.children !== undefined) return !hasComparison(request);
  const { prevIndex, prevValue } = request;
  return (
    (prevIndex === 0 || prevIndex === node.modifiedIndex) &&
    (prevValue === '' || prevValue === node.value)
  );
}
