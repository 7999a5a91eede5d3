// Converts between bytes and strings without Buffer, which browsers lack.

const strictUtf8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

/** Returns undefined for invalid UTF-8. */
export function decodeText(bytes: Uint8Array): string | undefined {
  try {
    return strictUtf8.decode(bytes);
  } catch {
    return undefined;
  }
}

export function bytesOf(latin1: string): Uint8Array<ArrayBuffer> {
  const bytes = new Uint8Array(latin1.length);
  for (let i = 0; i < bytes.length; i++) bytes[i] = latin1.charCodeAt(i);
  return bytes;
}

export function latin1Of(bytes: Uint8Array): string {
  let text = '';
  // An argument list may not be of any length. Spreading would run an iterator.
  for (let i = 0; i < bytes.length; i += 32_768) {
    text += Reflect.apply(String.fromCharCode, undefined, bytes.subarray(i, i + 32_768));
  }
  return text;
}

export function toBase64(bytes: Uint8Array): string {
  return btoa(latin1Of(bytes));
}
