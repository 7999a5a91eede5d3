// The JSON of an application's data, for jobs and for the metadata of services.

import { rejectArgument } from '../calls/arguments.js';

/** Rejects what `JSON.stringify` would silently drop or empty. `name` is the argument that `data` came from. */
export function encodeJsonData(data: unknown, name: string): string {
  const text = JSON.stringify(data, function (this: Record<string, unknown>, field, value) {
    const isLossy =
      ['bigint', 'function', 'symbol'].includes(typeof value) ||
      value instanceof Map ||
      value instanceof Set ||
      value instanceof Promise ||
      // `value` is the result of `toJSON`, which a Buffer has.
      ArrayBuffer.isView(this[field]);
    return isLossy ? rejectArgument(name, 'JSON data', value) : value;
  });
  return text ?? rejectArgument(name, 'JSON data', data);
}
