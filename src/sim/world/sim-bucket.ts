// A simulated object store. Requests take time, fail before or after their effect, and can arrive
// after their sender has crashed.

import { assert } from '../../base/assert.js';
import { concatBytes } from '../../base/bytes.js';
import type { Host } from '../../host/host.js';
import { BackupError, type ObjectStore, type StoreDone } from '../../host/object-store.js';
import type { World } from './world.js';

export const BUCKET_FAULTS = ['unreachable', 'full', 'slow', 'losing responses'] as const;
export type BucketFault = (typeof BUCKET_FAULTS)[number];

const PAGE_OBJECTS = 7;
const LATENCY_MS_MAX = 40;
const SLOW_MS = 4000;

export class SimBucket {
  readonly objects = new Map<string, Uint8Array>();
  faultOf: (hostName: string) => BucketFault | undefined = () => undefined;
  /** The number of requests so far. */
  requests = 0;
  /** Whether members may read objects, as opposed to listing them. */
  isReadable = true;
  /** May fail the reads of single objects. */
  onRead: (name: string) => BackupError | undefined = () => undefined;
  /** Called when an upload begins, and when objects have been removed. */
  onCreate: (name: string, hostName: string) => void = () => undefined;
  onRemoved: (names: readonly string[], hostName: string) => void = () => undefined;
  private readonly world: World;

  constructor(world: World) {
    this.world = world;
  }

  connect({ timers, random }: Host, hostName: string): ObjectStore {
    const { objects } = this;
    const request = <Result>(
      isWrite: boolean,
      done: StoreDone<Result>,
      effect: () => Result | BackupError,
    ): void => {
      this.requests++;
      const fault = this.faultOf(hostName);
      const delayMs =
        1 + random.below(LATENCY_MS_MAX) + (fault === 'slow' && isWrite ? SLOW_MS : 0);
      let response: { readonly result: Result | BackupError } | undefined;
      this.world.after(delayMs * 1000, () => {
        if (isWrite && fault === 'losing responses') effect();
        else if (fault !== 'unreachable' && !(isWrite && fault === 'full'))
          response = { result: effect() };
      });
      timers.after(delayMs + 1 + random.below(LATENCY_MS_MAX), () =>
        done(response ? response.result : new BackupError(`the bucket is ${fault}`)),
      );
    };
    return {
      list: (prefix, after, done) =>
        request(false, done, () => {
          const names = [...objects.keys()]
            .filter((name) => name.startsWith(prefix) && name > after)
            .sort();
          const page = names
            .slice(0, PAGE_OBJECTS)
            .map((name) => ({ name, sizeBytes: objects.get(name)?.length ?? 0 }));
          return { objects: page, hasMore: names.length > PAGE_OBJECTS };
        }),
      read: (name, offset, length, done) =>
        request(false, done, () => {
          if (!this.isReadable && hostName !== 'restorer')
            return new BackupError('denied', 'denied');
          const bytes = objects.get(name)?.slice(offset, offset + length);
          return this.onRead(name) ?? bytes ?? new BackupError(`${name} does not exist`, 'missing');
        }),
      remove: (names, done) =>
        request(false, done, (): undefined => {
          this.onRemoved(
            names.filter((name) => objects.delete(name)),
            hostName,
          );
        }),
      create: (name) => {
        const parts: Uint8Array[] = [];
        this.onCreate(name, hostName);
        return {
          write: (chunks, isLast, done) =>
            request(true, done, (): undefined => {
              assert(!objects.has(name), 'an archive object is never overwritten');
              parts.push(concatBytes(chunks));
              if (isLast) objects.set(name, concatBytes(parts));
            }),
          abort: () => undefined,
        };
      },
      close: () => undefined,
    };
  }
}
