// The JSON of an application's data, for jobs and for the metadata of services.

import { rejectArgument } from '../calls/arguments.js';

/** Rejects what `JSON.stringify` would silently drop or empty. `name` is the argument that `data` came from. */
export function encodeJsonData(data: unknown, name: string): string {
  const text = JSON.stringify(data, (_field, value) => {
    const isLossy =
      ['bigint', 'function', 'symbol'].includes(typeof value) ||
      value instanceof Map ||
      value instanceof Set ||
      value instanceof Promise ||
      ArrayBuffer.isView(value);
    return isLossy ? rejectArgument(name, 'JSON data', value) : value;
  });
  return text ?? rejectArgument(name, 'JSON data', data);
}
