// Reads the members' hashes, and the size of the keys, for the findings. Each takes a scan of the
// database, so the results are kept until the members or alarms change, or they are too old.

import type {
  ClusterFacts,
  MemberFacts,
  MemberHash,
  UsageFacts,
} from '../../client/admin/doctor/facts.js';
import { collectHashes } from '../../client/admin/doctor/hashes.js';
import { needsUsage } from '../../client/admin/doctor/space-checks.js';
import type { Cluster } from './cluster.js';
import { explain, type Gateway } from './gateway.js';

type ContentFacts = Pick<ClusterFacts, 'hashes' | 'usage'>;

const REFRESH_MS = 600_000;
const INCIDENT_REFRESH_MS = 15_000;
/** The pause after a scan, in multiples of its duration. */
const REST_FACTOR = 10;
const PAUSE_MS = 1000;

export class Contents {
  private readonly gateway: Gateway;
  private facts: ContentFacts = {};
  private situation = '';
  private dueMs = 0;
  private scan: AbortController | undefined;

  constructor(gateway: Gateway) {
    this.gateway = gateway;
  }

  /** Returns what is known about this situation, and starts a scan if one is due. */
  update(cluster: Cluster, members: readonly MemberFacts[]): ContentFacts {
    const situation = JSON.stringify([cluster.alarms, members.map(({ id, isUp }) => [id, isUp])]);
    if (situation !== this.situation) {
      this.scan?.abort();
      this.situation = situation;
      this.facts = {};
      this.dueMs = 0;
    }
    const hasSamples = members.some(({ earlierStatus }) => earlierStatus);
    if (hasSamples && performance.now() >= this.dueMs) void this.read(cluster, members);
    return this.facts;
  }

  private async read({ alarms }: Cluster, members: readonly MemberFacts[]): Promise<void> {
    this.scan = new AbortController();
    this.dueMs = Number.POSITIVE_INFINITY;
    const { signal } = this.scan;
    const startMs = performance.now();
    const hashes = await collectHashes(members, {
      hash: ({ id }, revision) =>
        this.gateway
          .fetch<MemberHash>(`hash?member=${BigInt(`0x${id}`)}&revision=${revision}`, signal)
          .catch(explain),
      pause: () => new Promise((resolve) => setTimeout(resolve, PAUSE_MS)),
    });
    const usage = needsUsage(members) ? await this.readUsage(signal) : undefined;
    if (signal.aborted) return;
    this.facts = { hashes, usage };
    const isIncident = alarms.length > 0 || hashes.errors.size > 0;
    const restMs = REST_FACTOR * (performance.now() - startMs);
    this.dueMs =
      performance.now() + Math.max(restMs, isIncident ? INCIDENT_REFRESH_MS : REFRESH_MS);
  }

  private async readUsage(signal: AbortSignal): Promise<UsageFacts | undefined> {
    type Message = { readonly total?: Partial<Record<string, string>> };
    const { total } = await this.gateway
      .callAt<Message>(undefined, 'usage/keys', { depth: 1, limit: 1, top: 1 }, signal)
      .catch((): Message => ({}));
    if (total === undefined) return undefined;
    const { keys = 0, live_bytes: live = 0, history_bytes: history = 0 } = total;
    return { keys: Number(keys), liveBytes: Number(live), historyBytes: Number(history) };
  }
}
