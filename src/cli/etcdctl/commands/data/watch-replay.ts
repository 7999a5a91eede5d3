// Reads past events with a watch, because reads cannot find deletions or the versions before them.

import type { Client } from '../../../../client/client.js';
import type { WatchCreateRequest } from '../../../../wire/gen/etcdserverpb.js';
import type { Event } from '../../../../wire/gen/mvccpb.js';

const PROGRESS_EACH_MS = 100;

/**
 * Passes on whole revisions until it has reached `end`, and possibly some later ones. Returns the
 * compaction revision if the next revision is before it, and otherwise 0.
 */
export async function replayWatch(
  client: Client,
  request: Partial<WatchCreateRequest>,
  end: number,
  onEvents: (events: readonly Event[]) => void,
): Promise<number> {
  const watch = client.watchResponses(request);
  // The server ignores progress requests until the watch has caught up.
  const timer = setInterval(() => watch.askProgress(), PROGRESS_EACH_MS);
  try {
    for await (const { events, header, compactRevision, canceled } of watch) {
      if (compactRevision > 0) return compactRevision;
      onEvents(events);
      if (!canceled && (events.at(-1)?.kv?.modRevision ?? header?.revision ?? 0) >= end) break;
    }
    return 0;
  } finally {
    clearInterval(timer);
  }
}
