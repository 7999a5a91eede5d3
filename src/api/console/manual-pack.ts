// The files of the manual, which the console serves under /console/manual*. The pack is read at the
// first request for one of them, and then stays in memory.
//
// A pack is one line of JSON, `[[NAME, SIZE], …]`, followed by these files, each compressed with gzip.

import { fromUtf8 } from '../../base/bytes.js';
import type { Compression } from '../../host/host.js';

const NAME = /^manual(-[\w-]+)?\.(json|js|css|png|jpg|svg)$/;
const NEWLINE = 0x0a;
const FILE_BYTES_MAX = 16 * 1024 * 1024;
const DAMAGED = "dist/bin/manual.pack is damaged; check the member's installation";

export type ReadManualPack = () => Uint8Array | Error;

export function isManualFile(name: string): boolean {
  return NAME.test(name);
}

export class ManualPack {
  private readonly read: ReadManualPack;
  private readonly compression: Compression;
  private compressed: ReadonlyMap<string, Uint8Array> | undefined;
  /** Only for clients that do not accept gzip. */
  private readonly plain = new Map<string, Uint8Array>();

  constructor(read: ReadManualPack, compression: Compression) {
    this.read = read;
    this.compression = compression;
  }

  /** Undefined if the pack has no such file. After an error, the next call reads the pack again. */
  file(name: string, isGzip: boolean): Uint8Array | Error | undefined {
    const files = this.compressed ?? parsePack(this.read());
    if (files instanceof Error) return files;
    this.compressed = files;
    const bytes = files.get(name);
    if (bytes === undefined || isGzip) return bytes;
    const plain = this.plain.get(name) ?? this.compression.gunzip(bytes, FILE_BYTES_MAX);
    if (!(plain instanceof Uint8Array)) return new Error(DAMAGED);
    this.plain.set(name, plain);
    return plain;
  }
}

function parsePack(pack: Uint8Array | Error): Map<string, Uint8Array> | Error {
  if (pack instanceof Error) return pack;
  const files = new Map<string, Uint8Array>();
  let offset = pack.indexOf(NEWLINE) + 1;
  try {
    const index: [string, number][] = JSON.parse(fromUtf8(pack.subarray(0, offset)));
    for (const [name, size] of index) {
      files.set(name, pack.subarray(offset, offset + size));
      offset += size;
    }
  } catch {
    return new Error(DAMAGED);
  }
  return offset === pack.length ? files : new Error(DAMAGED);
}
