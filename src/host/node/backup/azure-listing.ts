// Turns Azure's List Blobs into the listing of a store.
//
// Its `startFrom` is inclusive. An account with a hierarchical namespace also lists directories, and
// sorts "/" before every other character. That moves no object of an archive past another, because no
// folder name in an archive is the beginning of a sibling's name. It can move unrelated objects.

import type { ObjectPage } from '../../object-store.js';

export interface ListedBlob {
  readonly name: string;
  readonly properties: { readonly contentLength?: number };
  readonly metadata?: Readonly<Record<string, string>>;
}

export interface BlobPage {
  readonly segment: { readonly blobItems: readonly ListedBlob[] };
  readonly continuationToken?: string;
}

/** `pages` begin at `after` or earlier. Any of them can be empty. */
export async function firstPageAfter(
  pages: AsyncIterable<BlobPage>,
  after: string,
): Promise<ObjectPage> {
  for await (const { segment, continuationToken } of pages) {
    const blobs = segment.blobItems.filter(({ metadata }) => metadata?.hdi_isfolder !== 'true');
    requireSorted(blobs);
    const objects = blobs
      .filter(({ name }) => mayFollow(name, after))
      .map(({ name, properties }) => ({ name, sizeBytes: properties.contentLength ?? 0 }));
    if (objects.length > 0) return { objects, hasMore: Boolean(continuationToken) };
  }
  return { objects: [], hasMore: false };
}

/**
 * Rewrites a response so that the SDK parses it faster, which it does without a pause. It copies a name
 * that has no attribute character by character, and a store needs no property except the size.
 * A name cannot contain a tag, because XML escapes it.
 */
export function simplified(xml: string): string {
  return xml
    .replaceAll('<Blob><Name>', '<Blob><Name Encoded="false">')
    .replace(/<Properties>.*?<\/Properties>/gs, (all) => {
      const size = /<Content-Length>\d+<\/Content-Length>/.exec(all);
      return size === null ? all : `<Properties>${size[0]}</Properties>`;
    });
}

function requireSorted(blobs: readonly ListedBlob[]): void {
  let previous = '';
  for (const { name } of blobs) {
    if (!mayFollow(name, previous)) {
      const order = `${JSON.stringify(name)} after ${JSON.stringify(previous)}`;
      throw new Error(`the server listed ${order}; use one that lists blobs in name order`);
    }
    previous = name;
  }
}

/** In either kind of account. */
function mayFollow(name: string, previous: string): boolean {
  return name > previous || name.replaceAll('/', '\0') > previous.replaceAll('/', '\0');
}
