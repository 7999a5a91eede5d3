// etcdts.v1.Traffic: the meter's report and the current watchers. It is local and needs no quorum.

import { Code, etcdError } from '../../base/errors.js';
import type { Watcher } from '../../mvcc/watch/watchers.js';
import {
  encodeTopResponse,
  newTopResponse,
  type TopResponse,
  type TrafficSubject,
  type WatcherGroup,
} from '../../wire/gen/etcdts.js';
import { TRAFFIC_ROWS_MAX, TRAFFIC_WINDOW_SECONDS_MAX, widen } from '../../wire/traffic-rows.js';
import { byLag, sumWatchers } from '../../wire/watcher-groups.js';
import type { Handlers } from '../grpc/handlers.js';
import { withHeader } from '../grpc/headers.js';
import type { WatchService } from '../grpc/watch.js';
import { directoryOf } from './key-directory.js';
import type { TrafficMeter } from './meter.js';
import { subjectOf, withKeys } from './subject.js';

const WINDOW_SECONDS = 60;
/** Further directories of a stream share a group. */
const DIRECTORIES_MAX = 16;
const IS_OFF = etcdError(
  Code.failedPrecondition,
  'etcdserver: traffic accounting is off (--traffic-accounting=false)',
);
const LONG_WINDOW = etcdError(
  Code.invalidArgument,
  `etcdserver: the traffic window must be at most ${TRAFFIC_WINDOW_SECONDS_MAX} seconds`,
);

type Group = WatcherGroup & { subject: TrafficSubject };

export function trafficHandlers(
  watch: WatchService,
  meter: TrafficMeter | undefined,
): Handlers<'Traffic'> {
  const { server } = watch;
  return {
    'Traffic.Top': (call, { windowSeconds }) => {
      if (meter === undefined) call.fail(IS_OFF);
      else if (windowSeconds > TRAFFIC_WINDOW_SECONDS_MAX) call.fail(LONG_WINDOW);
      else {
        const report = { ...meter.report(windowSeconds || WINDOW_SECONDS), ...watchersOf(watch) };
        const header = server.header(server.state.store.currentRevision);
        call.respondChunks(withHeader(header, encodeTopResponse(newTopResponse(report))));
      }
    },
  };
}

function watchersOf({ server, streams }: WatchService): Partial<TopResponse> {
  const groups: Group[] = [];
  for (const { call, watchers } of streams) {
    if (call.origin === undefined) continue;
    const subject = subjectOf(server, call.origin);
    const byDirectory = new Map<string, Group>();
    for (const watcher of watchers.values()) {
      if (watcher.isOver) continue;
      const directory = directoryOf(watcher.key);
      let group =
        byDirectory.get(directory) ??
        (byDirectory.size >= DIRECTORIES_MAX ? groups.at(-1) : undefined);
      if (group === undefined) {
        group = { subject, watchers: 0, lagging: 0, lagRevisions: 0 };
        byDirectory.set(directory, group);
        groups.push(group);
      }
      addWatcher(group, watcher, server.watch.lagOf(watcher));
    }
  }
  const all = sumWatchers(groups, directoryOf);
  const largest = all.sort((a, b) => b.watchers - a.watchers).slice(0, TRAFFIC_ROWS_MAX / 2);
  return {
    watchers: [...new Set([...largest, ...all.sort(byLag)])].slice(0, TRAFFIC_ROWS_MAX),
    watcherCount: all.reduce((sum, { watchers }) => sum + watchers, 0),
  };
}

function addWatcher(group: Group, watcher: Watcher, lagRevisions: number): void {
  const { subject } = group;
  if (group.watchers++ === 0) group.subject = withKeys(subject, watcher);
  else if (subject.scope !== 'below' || !watcher.key.startsWith(subject.key))
    widen(subject, withKeys(subject, watcher));
  if (lagRevisions > 0) group.lagging++;
  group.lagRevisions = Math.max(group.lagRevisions, lagRevisions);
}
