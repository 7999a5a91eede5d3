// Founders that do not know each other meet in another etcd cluster, the registry.
//
//   /_etcd/registry/<token>/_config/size        how many they are; an operator has written it
//   /_etcd/registry/<token>/members/<id, hex>   `name=peerURL`, one for each founder
//
// The first `size` members in the order in which their keys were made are the cluster. So each
// founder reads, writes its key, reads again (two may have come for the last place), and waits
// until the list is long enough. Here that is one loop which always reads the whole list anew: a
// key that somebody deletes while we wait is noticed, and a compaction in the registry costs one
// more round.
//
// What an operator must mend ends it; everything else (the registry is away, refuses, has no
// leader) is tried again for ever, after 2, 4, … 256 seconds. Our key stays when the start fails:
// the others may have counted on us, and the same member finds itself in the list the next time.
// Source: etcd server/etcdserver/api/v3discovery/discovery.go.

import { DISCOVERY_BACKOFF_POWER_MAX } from '../base/limits.js';
import type { Logger } from '../base/log.js';
import { hex, type MemberId, type Revision } from '../base/units.js';
import type { TimerHandle, Timers } from '../host/host.js';
import { cleanPath } from '../wire/http-target.js';
import { type InitialCluster, initialClusterText, parseInitialCluster } from './initial-cluster.js';

/** What the discovery needs of another cluster. Answers come later; a `failure` says why not. */
export interface Registry {
  get(key: string, done: (failure: string | undefined, value: string | undefined) => void): void;
  /** Keys with a prefix, in the order in which they were made. */
  list(prefix: string, done: (failure: string | undefined, found: RegistryListing) => void): void;
  put(key: string, value: string, done: (failure: string | undefined) => void): void;
  /** `done` once, when a key with the prefix has changed behind the revision. */
  awaitChange(prefix: string, after: Revision, done: (failure: string | undefined) => void): void;
  /** No callback comes any more. */
  close(): void;
}

export interface RegistryListing {
  readonly revision: Revision;
  readonly entries: readonly { readonly key: string; readonly value: string }[];
}

export interface DiscoveryPorts {
  readonly timers: Timers;
  readonly log: Logger;
  readonly registry: Registry;
}

export interface DiscoveryQuestion {
  readonly token: string;
  /** Of a v2 discovery URL, which has the members' keys directly in it. */
  readonly directory?: string | undefined;
  readonly localId: MemberId;
  /** This member alone. */
  readonly own: InitialCluster;
}

/** `mayHaveRun`: the list was complete, with this member in it, before this process registered. */
type Done = (cluster: InitialCluster | string, mayHaveRun?: boolean) => void;

/** `done` once, later; a text says what the operator must mend. The registry is closed then. */
export function discoverFounders(
  ports: DiscoveryPorts,
  question: DiscoveryQuestion,
  done: Done,
): { cancel(): void } {
  const discovery = new Discovery(ports, question, done);
  discovery.check();
  return discovery;
}

class Discovery {
  private readonly ports: DiscoveryPorts;
  private readonly done: Done;
  private readonly sizeKey: string;
  private readonly membersPrefix: string;
  private readonly ownKey: string;
  private readonly ownValue: string;
  private isRegistered = false;
  private mayHaveRun: boolean | undefined;
  /** In a row. */
  private failures = 0;
  private pause: TimerHandle | undefined;
  /** Members that the log has told of. */
  private readonly told = new Set<string>();

  constructor(ports: DiscoveryPorts, question: DiscoveryQuestion, done: Done) {
    this.ports = ports;
    this.done = done;
    const { token, directory, localId, own } = question;
    // A token that was pasted with slashes means the same keys on every member.
    const home = directory ?? cleanPath(`/_etcd/registry/${token}`);
    this.sizeKey = `${home}/_config/size`;
    this.membersPrefix = directory ?? `${home}/members`;
    this.ownKey = `${this.membersPrefix}/${hex(localId)}`;
    this.ownValue = initialClusterText(own);
  }

  cancel(): void {
    this.pause?.cancel();
    this.ports.registry.close();
  }

  check(): void {
    this.ports.registry.get(this.sizeKey, (failure, value) => {
      if (failure !== undefined) this.repeat('cluster status check', failure);
      else if (value === undefined) this.end('discovery: size key not found');
      else if (!/^\+?0*[1-9]\d*$/.test(value)) this.end('discovery: size key is bad');
      else this.checkMembers(Number(value));
    });
  }

  private checkMembers(size: number): void {
    this.ports.registry.list(this.membersPrefix, (failure, { revision, entries }) => {
      if (failure !== undefined) {
        this.repeat('cluster status check', failure);
        return;
      }
      this.failures = 0;
      const members = entries.filter((entry) => this.isMember(entry));
      const founders = members.slice(0, size);
      const isFounder = founders.some(({ key }) => key === this.ownKey);
      this.mayHaveRun ??= isFounder && founders.length === size;
      // Somebody has removed our key: it is written again, and may come too late.
      if (!members.some(({ key }) => key === this.ownKey)) this.isRegistered = false;
      if (!isFounder && founders.length === size) this.end('discovery: cluster is full');
      else if (!this.isRegistered) this.register();
      else if (founders.length < size) this.waitForOthers(size, founders.length, revision);
      else this.finish(founders.map(({ value }) => value.trim()));
    });
  }

  private isMember({ key, value }: { readonly key: string; readonly value: string }): boolean {
    const isOne = value.includes('=');
    if (this.told.has(key)) return isOne;
    this.told.add(key);
    const fields = { memberKey: key, memberInfo: value };
    if (isOne) this.ports.log.info('found peer from discovery service', fields);
    else this.ports.log.warn('invalid peer info returned from discovery service', fields);
    return isOne;
  }

  private register(): void {
    this.ports.registry.put(this.ownKey, this.ownValue, (failure) => {
      if (failure !== undefined) {
        this.repeat('register member itself', failure);
        return;
      }
      this.isRegistered = true;
      this.ports.log.info('register member itself successfully', {
        memberKey: this.ownKey,
        memberInfo: this.ownValue,
      });
      this.check();
    });
  }

  private waitForOthers(clusterSize: number, found: number, revision: Revision): void {
    this.ports.log.info('waiting for peers from discovery service', {
      clusterSize,
      'found-peers': found,
    });
    this.ports.registry.awaitChange(this.membersPrefix, revision, (failure) => {
      if (failure === undefined) this.check();
      else this.repeat('waiting for other nodes', failure);
    });
  }

  private repeat(reason: string, error: string): void {
    this.failures += 1;
    const seconds = 2 ** Math.min(this.failures, DISCOVERY_BACKOFF_POWER_MAX);
    const fields = { reason, backoff: `${seconds}s`, error };
    this.ports.log.warn('retry connecting to discovery service', fields);
    this.pause = this.ports.timers.after(seconds * 1000, () => this.check());
  }

  private finish(values: readonly string[]): void {
    const text = values.join(',');
    this.ports.log.info('found all needed peers from discovery service', {
      clusterSize: values.length,
    });
    const cluster = parseInitialCluster(text);
    if (typeof cluster === 'string') {
      this.end(`discovery: invalid peer URL`);
      return;
    }
    this.ports.log.info('discovery joined cluster successfully', { cluster: text });
    this.cancel();
    this.done(cluster, this.mayHaveRun);
  }

  private end(complaint: string): void {
    this.cancel();
    this.done(complaint);
  }
}
