// The drill's clients: writers that fill the ledger, and the reads that check rules 1 and 2.

import { fromUtf8, utf8 } from '../../../src/base/bytes.js';
import type { Client } from '../../../src/client/client.js';
import type { Host } from '../operator/host.js';
import type { World } from '../operator/world.js';
import { enforce } from '../violation.js';
import { checkAgreement, checkLedger, type View } from './rules.js';

const KEYS = { key: 'key/', rangeEnd: 'key0' } as const;
const CALL = { timeoutMs: 1500 } as const;
const WRITE_INTERVAL_MS = 250;

/** Writes through all running members, round-robin, while `script` runs. */
export async function withTraffic<T>(world: World, script: () => Promise<T>): Promise<T> {
  let isDone = false;
  const writer = async (): Promise<void> => {
    const writes: Promise<unknown>[] = [];
    while (!isDone) {
      const running = world.hosts.filter(({ isRunning }) => isRunning);
      if (running.length > 0) writes.push(write(world, running[writes.length % running.length]));
      await world.site.sleep(WRITE_INTERVAL_MS);
    }
    await Promise.all(writes);
  };
  const writing = writer();
  try {
    return await script();
  } finally {
    isDone = true;
    await writing;
  }
}

/** Returns the key if the write was acknowledged. */
export async function write(world: World, host: Host): Promise<string | undefined> {
  const serial = world.next();
  const [key, value] = [`${KEYS.key}${serial}`, `value-${serial}-via-${host.name}`];
  const { ledger } = world;
  const { origin } = host.directory;
  const put = world.clientOf(host).rpc.kv.put({ key, value: utf8(value) }, CALL);
  if ((await put.catch(() => undefined)) === undefined) return undefined;
  // The operator has given up every other history, including what it still acknowledges.
  if (origin === world.origin && origin === host.directory.origin) ledger.set(key, value);
  return key;
}

interface Reading {
  readonly marker?: string | undefined;
  readonly serializable?: boolean;
}

export function read(world: World, host: Host, how: Reading = {}): Promise<View | undefined> {
  return viewOf(world.clientOf(host), host.name, how);
}

export async function viewOf(
  client: Client,
  host: string,
  how: Reading,
): Promise<View | undefined> {
  const request = { ...KEYS, serializable: how.serializable ?? false };
  const range = client.rpc.kv.range(request, CALL);
  const response = await range.catch(() => undefined);
  if (response?.header === undefined) return undefined;
  const { header, kvs } = response;
  return {
    host,
    clusterId: header.clusterId.toString(16),
    revision: header.revision,
    marker: how.marker,
    data: new Map(kvs.map(({ key, value }) => [key, fromUtf8(value)])),
    modRevisions: new Map(kvs.map(({ key, modRevision }) => [key, modRevision])),
  };
}

/** Checks rules 1 and 2 on all running members, and updates `world.serving` and the membership. */
export async function observe(world: World): Promise<void> {
  const running = world.hosts.filter(({ isRunning }) => isRunning);
  for (const host of running) if (!world.serving.includes(host)) world.reconnect(host);
  const markers = await Promise.all(running.map((host) => write(world, host)));
  const ledger = new Map(world.ledger);
  const reads = running.map((host, at) => read(world, host, { marker: markers[at] }));
  const all = await Promise.all(reads);
  const seen = running.flatMap((host, at) => (all[at] ? [{ host, view: all[at] }] : []));
  const disagreement = checkAgreement(seen.map(({ view }) => view));
  if (disagreement !== undefined) {
    // The facts of the violation need the present membership of the real cluster.
    world.serving = world.serving.filter((host) => world.isCurrent(host));
    await listMembers(world);
  }
  enforce(disagreement);
  const ours = seen.flatMap(({ host, view }) => (world.isCurrent(host) && view.marker) || []);
  for (const { host, view } of seen) {
    const isOurs = world.isCurrent(host) || ours.some((marker) => view.data.has(marker));
    host.directory = { origin: isOurs ? world.origin : host.directory.origin, data: view.data };
    if (isOurs) enforce(checkLedger(ledger, view));
  }
  world.serving = seen.flatMap(({ host, view }) =>
    world.isCurrent(host) && view.marker ? [host] : [],
  );
  await listMembers(world);
}

export async function listMembers(world: World): Promise<void> {
  const running = world.hosts.filter((host) => host.isRunning && world.isCurrent(host));
  for (const source of new Set([...world.serving.filter((one) => one.isRunning), ...running])) {
    const list = world.clientOf(source).rpc.cluster.memberList({}, CALL);
    const response = await list.catch(() => undefined);
    if (response === undefined) continue;
    world.members = response.members.flatMap(({ id, peerUrls: [peerUrl], isLearner }) => {
      const host = world.hosts.find((one) => one.hasPeerUrl(peerUrl));
      return host ? [{ id: id.toString(16), host, peerUrl, isLearner }] : [];
    });
    return;
  }
}
