// Conversions between bytes and text. Buffer's undocumented methods work on any Uint8Array, which
// saves an allocation per call. Where a runtime lacks one, the public API takes its place.

type Encoding = 'latin1' | 'base64' | 'base64url';
type Slice = (this: Uint8Array, start: number, end: number) => string;
type Write = (this: Uint8Array, text: string, at: number, sizeBytes: number) => number;

export function sliceMethod(encoding: Encoding): Slice {
  return (
    Buffer.prototype[`${encoding}Slice`] ??
    function (this: Uint8Array, start: number, end: number): string {
      return bufferOf(this).toString(encoding, start, end);
    }
  );
}

export function writeMethod(encoding: Encoding): Write {
  return (
    Buffer.prototype[`${encoding}Write`] ??
    function (this: Uint8Array, text: string, at: number, sizeBytes: number): number {
      return bufferOf(this).write(text, at, sizeBytes, encoding);
    }
  );
}

function bufferOf({ buffer, byteOffset, length }: Uint8Array): Buffer {
  return Buffer.from(buffer, byteOffset, length);
}
