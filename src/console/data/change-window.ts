// Reads the changes of a key range between two revisions, with a bounded download.
//
// An etcd-ts member sends a digest. Go etcd has only the watch, which is canceled when it has
// delivered too much.

import type { ChangesMessage, DigestEvent, DigestValue } from '../../wire/console-messages.js';
import { fromBase64 } from '../format/bytes.js';
import { type Gateway, isUnsupported } from './gateway.js';
import type { KeyRange } from './key-set.js';
import { type Moment, Moments, rowOf } from './moments.js';
import { type Change, costOf, type Version, watch } from './watch-socket.js';

export interface WindowQuery {
  readonly range: KeyRange;
  readonly from: number;
  readonly before: number;
}

interface ReadWindow {
  /** Newest first. */
  readonly moments: readonly Moment[];
  /** They are complete from this revision, which is later than requested if a limit applied. */
  readonly from: number;
  /** What was downloaded, as `costOf` counts it. */
  readonly cost: number;
}

export type ChangeWindow = ReadWindow | { readonly compacted: number };

const WATCH_BYTES_MAX = 4_194_304;
const SHRINK_FACTOR = 8;

export async function readWindow(
  gateway: Gateway,
  query: WindowQuery,
  signal: AbortSignal,
): Promise<ChangeWindow> {
  const { range, from, before } = query;
  const body = { key: btoa(range.from), rangeEnd: btoa(range.end ?? ''), from, before };
  const message = await gateway
    .fetch<ChangesMessage>('changes', signal, 'POST', body)
    .catch((error) => (isUnsupported(error) ? undefined : Promise.reject(error)));
  if (message === undefined) return readByWatch(gateway, query, signal);
  if ('cancelReason' in message) throw new Error(message.cancelReason);
  if ('compactRevision' in message) return { compacted: message.compactRevision };
  let cost = 0;
  const moments = message.revisions.map(({ revision, count, events }) => {
    const changes = events.map((event) => changeOf(event, revision));
    cost += costOf(changes);
    return { revision, count, rows: changes.map(rowOf) };
  });
  return { moments, from: message.from, cost };
}

function changeOf({ key: encoded, current, previous }: DigestEvent, revision: number): Change {
  const key = atob(encoded);
  const versionOf = ({ value, sizeBytes, lease, ...rest }: DigestValue): Version => ({
    ...rest,
    key,
    lease,
    value: fromBase64(value),
    omittedBytes: value === undefined ? sizeBytes : undefined,
  });
  return {
    kind: !current ? 'deleted' : current.createRevision === revision ? 'created' : 'changed',
    key,
    revision,
    current: current && versionOf(current),
    previous: previous && versionOf(previous),
  };
}

/** A window that is too large shrinks towards its newest revision, which is then read in part. */
function readByWatch(
  gateway: Gateway,
  query: WindowQuery,
  signal: AbortSignal,
): Promise<ChangeWindow> {
  const { range, from, before } = query;
  const found = new Moments();
  let bytes = 0;
  return new Promise((resolve, reject) => {
    const finish = (isPartial = false): void => {
      end();
      const moments = found.newestFirst().map((moment) => ({ ...moment, isPartial }));
      resolve({ moments, from: Math.max(from, found.keptFrom), cost: bytes });
    };
    const onChanges = (changes: readonly Change[], isFragment: boolean): void => {
      const inside = changes.filter(({ revision }) => revision < before);
      for (const change of inside) found.add(change);
      bytes += costOf(inside);
      const isAtEnd = !isFragment && inside.at(-1)?.revision === before - 1;
      if (isAtEnd || inside.length < changes.length) finish();
      else if (bytes <= WATCH_BYTES_MAX) return;
      else if (before - from === 1) finish(true);
      else {
        end();
        const later = before - Math.ceil((before - from) / SHRINK_FACTOR);
        resolve(readByWatch(gateway, { ...query, from: later }, signal));
      }
    };
    const end = watch(
      gateway,
      { ...range, startRevision: from },
      {
        onChanges,
        onLevel: finish,
        onCompacted: (compacted) => resolve({ compacted }),
        onFailure: reject,
      },
    );
    signal.addEventListener('abort', () => {
      end();
      reject(signal.reason);
    });
  });
}
