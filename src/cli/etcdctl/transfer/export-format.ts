// Reads the file of `import` from a byte stream. The format is in client/admin/export-lines.ts.

import { latin1 } from '../../../base/bytes.js';
import type { ExportRecord } from '../../../client/admin/export-lines.js';
import { ExportParser } from '../../../client/admin/export-parser.js';
import { ExitCode, Failure } from '../../command/failure.js';

export { bytesField, type ExportRecord, exportLines } from '../../../client/admin/export-lines.js';

/** Validates the whole input. Throws a Failure that names the first invalid line. */
export async function parseExport(
  chunks: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
): Promise<ExportRecord[]> {
  const parser = new ExportParser((message) => new Failure(ExitCode.invalidInput, message));
  let undecoded = Buffer.alloc(0);
  let encoding: string | undefined;
  for await (const chunk of chunks) {
    const bytes = Buffer.concat([undecoded, chunk]);
    undecoded = bytes;
    if (encoding === undefined && bytes.length < 2) continue;
    // Windows PowerShell redirects output as UTF-16 with a byte order mark.
    encoding ??= { fffe: 'utf16le', feff: 'utf16be' }[bytes.toString('hex', 0, 2)] ?? 'utf8';
    parser.isUtf16 = encoding !== 'utf8';
    const whole = bytes.subarray(0, parser.isUtf16 ? bytes.length & ~1 : bytes.length);
    undecoded = bytes.subarray(whole.length);
    if (encoding === 'utf16be') whole.swap16();
    parser.write(whole.toString(parser.isUtf16 ? 'utf16le' : 'latin1'));
  }
  parser.write(`${latin1(undecoded)}\n`);
  return parser.end();
}
