// Sums watchers as requests are summed: by client, whatever the connection, with a row of their own
// for its main keys. A member sums its streams, and a client the reports of the members.

import type { TrafficSubject, WatcherGroup } from './gen/etcdts.js';
import { NO_SUBJECT, subjectId, widen } from './traffic-rows.js';

/** A directory has a row of its own with more watchers than this, and this share of its client's. */
const MAIN_WATCHERS = 3;
const MAIN_SHARE = 0.1;

type Group = WatcherGroup & { readonly member?: string };

/** A group that lags keeps its connection and member, which identify the slow reader. */
export function sumWatchers<Item extends Group>(
  groups: readonly Item[],
  directoryOf: (key: string) => string = (key) => key,
): Item[] {
  const clientOf = ({ subject = NO_SUBJECT }: Item): string =>
    subjectId({ ...NO_SUBJECT, user: subject.user, host: subject.host });
  const keysOf = (group: Item): string =>
    `${clientOf(group)} ${directoryOf(group.subject?.key ?? '')}`;
  const totals = new Map(sumBy(groups, clientOf).map((sum) => [clientOf(sum), sum.watchers]));
  const isMain = (group: Item): boolean =>
    group.watchers > Math.max(MAIN_WATCHERS, MAIN_SHARE * (totals.get(clientOf(group)) ?? 0));
  const lagging = groups.filter((group) => group.lagging > 0);
  const synced = sumBy(
    groups.filter((group) => group.lagging === 0),
    keysOf,
  );
  const lesser = synced.filter((group) => !isMain(group));
  return [
    ...sumBy(lagging, (group) => `${group.member} ${group.subject?.port} ${clientOf(group)}`),
    ...synced.filter(isMain),
    ...sumBy(lesser, clientOf),
  ];
}

export function byLag(a: WatcherGroup, b: WatcherGroup): number {
  return b.lagRevisions - a.lagRevisions || b.watchers - a.watchers;
}

function sumBy<Item extends Group>(groups: readonly Item[], idOf: (group: Item) => string): Item[] {
  const sums = new Map<string, Item>();
  for (const group of groups) {
    const id = idOf(group);
    const sum = sums.get(id);
    sums.set(id, sum === undefined ? group : added(sum, group));
  }
  return [...sums.values()];
}

function added<Item extends Group>(a: Item, b: Item): Item {
  const subject: TrafficSubject = { ...(a.subject ?? NO_SUBJECT) };
  widen(subject, b.subject ?? NO_SUBJECT);
  const members = new Set([a, b].flatMap(({ member }) => member?.split(',') ?? []));
  return {
    ...a,
    subject,
    member: members.size > 0 ? [...members].sort().join(',') : undefined,
    watchers: a.watchers + b.watchers,
    lagging: a.lagging + b.lagging,
    lagRevisions: Math.max(a.lagRevisions, b.lagRevisions),
  };
}
