// Walks all buckets below one root in key order, and continues after a damaged page.

import { EMPTY_BYTES } from '../../base/bytes.js';
import { BUCKET_HEADER_BYTES, readU64, viewOf } from '../../storage/bolt/page.js';
import { elementsOf, type PageSource, type TreeNode } from './page-source.js';

/** The name of the tree that lists the buckets. */
export const TOP_LEVEL = '';

export interface Place {
  readonly bucket: string;
  readonly page: number;
  /** The branches above promise keys in [lower, upper). */
  readonly lower?: string | undefined;
  readonly upper?: string | undefined;
}

export interface Visit {
  readonly place: Place;
  /** An inline bucket has the number of the page that contains it, and no bytes of its own. */
  readonly node: TreeNode;
  /** If set, everything in the place's key range is missing from the walk. */
  readonly problem: string | undefined;
}

export function* walkTree(
  source: PageSource,
  rootPage: number,
  step: string,
  isWanted = (_place: Place): boolean => true,
): Generator<Visit> {
  const seen = new Uint8Array(source.pagesCount);
  const pending = [wholeBucket(TOP_LEVEL, rootPage)];
  let readCount = 0;
  for (let place = pending.pop(); place !== undefined; place = pending.pop()) {
    const { bucket, page } = place;
    if (!isWanted(place)) continue;
    const node = source.node(page);
    readCount += node.bytes.length / source.pageSizeBytes;
    if (node.isBranch) source.progress(step, readCount, source.pagesCount);
    const problem = seen[page]
      ? `page ${page}: multiple references`
      : (node.problem ?? contentProblem(place, node));
    yield { place, node, problem };
    if (problem !== undefined) continue;
    seen[page] = 1;
    const { elements } = node;
    if (node.isBranch) {
      for (let i = elements.length - 1; i >= 0; i--) {
        const upper = elements.at(i + 1)?.key ?? place.upper;
        pending.push({ bucket, page: elements[i].child, lower: elements[i].key, upper });
      }
    } else if (bucket === TOP_LEVEL) {
      for (const { key, value } of elements) {
        const root = readU64(viewOf(value), 0);
        if (root === 0) yield inlineVisit(wholeBucket(key, page), value);
        else pending.push(wholeBucket(key, root));
      }
    }
  }
}

/** Whether this root has the same page at the first key of `place`. Reads only the path to it. */
export function reaches(source: PageSource, rootPage: number, place: Place): boolean {
  const key = place.lower ?? '';
  const isOnPath = ({ bucket, lower = '', upper }: Place): boolean =>
    bucket === TOP_LEVEL || (bucket === place.bucket && lower <= key && (!upper || key < upper));
  const path = [...walkTree(source, rootPage, 'checking the database', isOnPath)];
  return path.some(({ node }) => node.page === place.page);
}

function wholeBucket(bucket: string, page: number): Place {
  return { bucket, page, lower: undefined, upper: undefined };
}

function inlineVisit(place: Place, value: Uint8Array): Visit {
  const elements = elementsOf(value.subarray(BUCKET_HEADER_BYTES));
  const node = {
    page: place.page,
    bytes: EMPTY_BYTES,
    problem: undefined,
    isBranch: false,
    elements,
  };
  return { place, node, problem: contentProblem(place, node) };
}

function contentProblem(place: Place, { elements, isBranch }: TreeNode): string | undefined {
  const { bucket, page, lower = '', upper } = place;
  for (const [i, { key, isBucket }] of elements.entries()) {
    const isAscending = i === 0 ? key >= lower : key > elements[i - 1].key;
    if (!isAscending || (upper !== undefined && key >= upper))
      return `page ${page}: key ${i} is out of order`;
    if (bucket === TOP_LEVEL && !isBranch && !isBucket)
      return `page ${page}: element ${i} is not a bucket`;
  }
  return undefined;
}
