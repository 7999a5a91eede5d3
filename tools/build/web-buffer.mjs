// The parts of Node's Buffer that src/base/bytes.ts and base64.ts use, for the web bundles.

/** Below every engine's limit on the number of arguments. */
const CHUNK_BYTES = 8192;

export const Buffer = {
  compare(a, b) {
    const at = a.findIndex((byte, index) => byte !== b[index]);
    return Math.sign(at < 0 || at >= b.length ? a.length - b.length : a[at] - b[at]);
  },
  prototype: {
    latin1Slice(start, end) {
      let text = '';
      for (let at = start; at < end; at += CHUNK_BYTES) {
        text += String.fromCharCode.apply(null, this.subarray(at, Math.min(at + CHUNK_BYTES, end)));
      }
      return text;
    },
    base64Slice(start, end) {
      return btoa(Buffer.prototype.latin1Slice.call(this, start, end));
    },
    base64Write(digits, at, length) {
      const text = atob(digits.replaceAll('-', '+').replaceAll('_', '/'));
      Buffer.prototype.latin1Write.call(this, text, at, length);
    },
    latin1Write(text, at, length) {
      for (let index = 0; index < length; index++) this[at + index] = text.charCodeAt(index);
    },
  },
};
