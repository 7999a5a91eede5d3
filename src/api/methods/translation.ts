// Applies a method's key rules to its encoded messages. A malformed message throws a ProtobufError.

import { type EtcdError, isEtcdError } from '../../base/errors.js';
import type { Namespace } from './namespace.js';
import { type MethodRecord, RECORDS } from './records.js';

export interface Translation {
  request(bytes: Uint8Array): Uint8Array | EtcdError;
  response(bytes: Uint8Array): Uint8Array;
}

/** By path, for the methods whose messages change in this namespace. */
export function translationsOf(space: Namespace): ReadonlyMap<string, Translation> {
  const translations = new Map<string, Translation>();
  for (const record of RECORDS) {
    const { path, keys, request } = record;
    if (space.prefix === '' || typeof keys !== 'object') continue;
    translations.set(path, {
      request: (bytes) => {
        const stored = keys.request(space, request.decode(bytes));
        return isEtcdError(stored) ? stored : request.encode(stored);
      },
      response: responseTranslation(record, space) ?? ((bytes) => bytes),
    });
  }
  return translations;
}

/** Returns undefined if the response has no keys. */
export function responseTranslation(
  { keys, response }: MethodRecord,
  space: Namespace,
): Translation['response'] | undefined {
  const translate = typeof keys === 'object' ? keys.response : undefined;
  return translate && ((bytes) => response.encode(translate(space, response.decode(bytes))));
}
