// How a member without a log finds its cluster: who it is, which cluster, and who the others are.
//
//   initial cluster ── flags, or SRV records, or (itself alone) with a registry
//     new:      our entry is what we advertise → no URL twice → nobody knows us as started
//               → with a registry: all founders are there → ids are computed
//     existing: no URL twice → some member tells who is in the cluster → we are among them
//               → its version suits → ids are the cluster's
//
// Nothing is written before this has answered: a refused start leaves no directory behind.
// Everybody is asked at the same time, since founders start together and hear nothing from each
// other.
// Source of order and words: etcd server/etcdserver/bootstrap.go, server/config/config.go.

import { FOUNDER_QUESTION_MS } from '../../base/limits.js';
import { hex, type MemberId } from '../../base/units.js';
import { discoverFounders } from '../../cluster/discovery.js';
import { checkAdvertised, type Founding, foundingMembers } from '../../cluster/founding.js';
import type { LookupPorts } from '../../cluster/host-addresses.js';
import { clusterIdOf } from '../../cluster/identity.js';
import {
  hasDuplicateUrl,
  type InitialCluster,
  initialClusterText,
} from '../../cluster/initial-cluster.js';
import type { MemberRecord } from '../../cluster/member-record.js';
import { foundersFromSrv } from '../../cluster/srv-founders.js';
import { areAlike } from '../../cluster/url-match.js';
import type { RegistryDiscovery } from '../../config/discovery-options.js';
import { awaitInitialMembers, RESTORED_REMEDY, restoredApartError } from './initial-members.js';
import { type BootstrapDone, type BootstrapPorts, joinCluster, LOST_DATA_REMEDY } from './join.js';
import { askReport } from '../origin/peer-report.js';
import { openRegistry } from './registry.js';
import { selfJoin } from './self-join.js';
import { openUrlRegistry } from './url-registry.js';

const REGISTERED_REMEDY =
  'this member may have lost its data; check --data-dir, or restore a backup. A new, empty cluster needs a new discovery URL';

export function bootstrap(ports: BootstrapPorts, done: BootstrapDone): { cancel(): void } {
  const machine = new Bootstrap(ports, done);
  ports.host.timers.endOfTurn(() => machine.start());
  return machine;
}

class Bootstrap {
  private readonly ports: BootstrapPorts;
  private done: BootstrapDone | undefined;
  /** What we wait for; harmless when it is over. */
  private readonly pending: { cancel(): void }[] = [];

  constructor(ports: BootstrapPorts, done: BootstrapDone) {
    this.ports = ports;
    this.done = done;
  }

  start(): void {
    if (this.done === undefined) return;
    const { member } = this.ports;
    const { discovery, name, advertisePeerUrls } = member;
    if (member.join !== undefined) {
      this.pending.push(selfJoin(this.ports, member.join, (result) => this.end(result)));
    } else if (member.readReplica !== undefined && member.initialClusterState === 'new') {
      this.end(
        '--read-replica cannot bootstrap a cluster; add --join with the client URLs of a running one',
      );
    } else if (discovery?.kind === 'registry') this.begin(new Map([[name, advertisePeerUrls]]));
    else if (discovery?.kind === 'srv') {
      const question = { ...discovery, name, advertisePeerUrls };
      this.pending.push(
        foundersFromSrv(this.lookupPorts(), question, (cluster) => {
          if (typeof cluster !== 'string') this.begin(cluster);
          else this.end(`error setting up initial cluster: ${cluster}`);
        }),
      );
    } else if (member.initialClusterComplaint !== undefined) {
      this.end(member.initialClusterComplaint);
    } else this.begin(member.initialCluster);
  }

  cancel(): void {
    this.done = undefined;
    for (const wait of this.pending) wait.cancel();
  }

  private begin(cluster: InitialCluster): void {
    const { name, initialClusterState } = this.ports.member;
    const own = cluster.get(name);
    if (own === undefined) {
      this.end(
        `couldn't find local name ${JSON.stringify(name)} in the initial cluster configuration`,
      );
    } else if (initialClusterState === 'existing') this.join(cluster);
    else this.checkAdvertised(own, () => this.found(cluster));
  }

  private end(result: Founding | string, remedy?: string): void {
    const { done } = this;
    this.cancel();
    done?.(result, remedy);
  }

  // ------------------------------------------------------------------------------- a new cluster

  private checkAdvertised(own: readonly string[], then: () => void): void {
    const { name, advertisePeerUrls: advertised } = this.ports.member;
    if (areAlike(own, advertised)) {
      then();
      return;
    }
    this.pending.push(
      checkAdvertised(this.lookupPorts(), { name, own, advertised }, (complaint) => {
        if (complaint === undefined) then();
        else this.end(complaint);
      }),
    );
  }

  private found(cluster: InitialCluster): void {
    const { member } = this.ports;
    if (hasDuplicateUrl(cluster)) {
      this.end(`initial cluster ${initialClusterText(cluster)} has duplicate url`);
      return;
    }
    const { discovery } = member;
    const token = discovery?.kind === 'registry' ? discovery.token : member.initialClusterToken;
    const members = this.membersOf(cluster, token);
    const localId = members.find((one) => one.name === member.name)?.id ?? 0n;
    if (discovery?.kind === 'registry') this.discover(discovery, cluster, localId);
    else this.askWhetherKnown(members, localId);
  }

  private lookupPorts(): LookupPorts {
    const { host, log } = this.ports;
    return { timers: host.timers, network: host.network, log };
  }

  private membersOf(initialCluster: InitialCluster, token: string): MemberRecord[] {
    const { crypto } = this.ports.host;
    return foundingMembers((bytes) => crypto.sha1(bytes), { initialCluster, token });
  }

  private discover(options: RegistryDiscovery, own: InitialCluster, localId: MemberId): void {
    const { host, log } = this.ports;
    log.info(`Bootstrapping cluster using ${options.isUrl ? 'v2' : 'v3'} discovery.`, {
      'discovery-token': options.token,
      'discovery-endpoints': options.endpoints,
    });
    const refuse = (words: string): void => this.end(`failed to join discovery cluster (${words})`);
    const opened = options.isUrl ? openUrlRegistry(host, options) : openRegistry(host, options);
    if (typeof opened === 'string') {
      refuse(opened);
      return;
    }
    const { registry, directory } =
      'registry' in opened ? opened : { registry: opened, directory: undefined };
    const ports = { timers: host.timers, log, registry };
    const question = { token: options.token, directory, localId, own };
    this.pending.push(
      discoverFounders(ports, question, (cluster, mayHaveRun) => {
        if (typeof cluster === 'string') {
          refuse(cluster);
          return;
        }
        const text = initialClusterText(cluster);
        const members = this.membersOf(cluster, options.token);
        if (hasDuplicateUrl(cluster)) this.end(`discovery cluster ${text} has duplicate url`);
        else if (members.every((one) => one.id !== localId)) {
          refuse(`another member registered with the same name: ${text}`);
        } else this.askWhetherKnown(members, localId, options.isUrl && mayHaveRun);
      }),
    );
  }

  /** A member that has lost its data must not vote again: others may still count its promises. */
  private askWhetherKnown(
    members: readonly MemberRecord[],
    localId: MemberId,
    mayHaveRun = false,
  ): void {
    const { host, log, askPeer } = this.ports;
    const ids = members.map((one) => one.id);
    const clusterId = clusterIdOf((bytes) => host.crypto.sha1(bytes), ids);
    const founding = { localId, clusterId, members, isJoining: false };
    const urls = members.flatMap((one) => (one.id === localId ? [] : one.peerUrls));
    let open = urls.length;
    const { member, startedAs } = this.ports;
    // etcd 3.5 refuses every member that its discovery URL already lists.
    const refusal = `member has been registered with discovery service, but could not find valid cluster configuration in ${member.dataDir}`;
    if (open === 0 || localId === startedAs) {
      this.end(mayHaveRun && localId !== startedAs ? refusal : founding, REGISTERED_REMEDY);
      return;
    }
    if (mayHaveRun) {
      // A peer that has only just registered bootstraps as soon as it sees this member waiting.
      const delayMs = FOUNDER_QUESTION_MS + member.electionTimeoutMs;
      const refuse = (): void => this.end(refusal, REGISTERED_REMEDY);
      this.awaitOthers(founding, () =>
        this.pending.push(host.timers.after(delayMs, () => this.awaitOthers(founding, refuse))),
      );
      return;
    }
    if (member.waitsForInitialMembers) {
      this.awaitOthers(founding, () => this.end(founding));
      return;
    }
    for (const url of urls) {
      const asking = { log, askPeer, timeoutMs: FOUNDER_QUESTION_MS };
      const question = askReport(asking, [url], (report) => {
        open -= 1;
        const members = typeof report === 'object' ? report.members : [];
        const apart = typeof report === 'object' && restoredApartError(report, url, clusterId);
        if (members.some((one) => one.id === localId && one.clientUrls.length > 0)) {
          this.end(`member ${hex(localId)} has already been bootstrapped`, LOST_DATA_REMEDY);
        } else if (apart) this.end(apart, RESTORED_REMEDY);
        else if (open === 0) this.end(founding);
      });
      this.pending.push(question);
    }
  }

  private awaitOthers(founding: Founding, whenNoneHasData: () => void): void {
    this.pending.push(
      awaitInitialMembers(this.ports, founding, (error, hasRunningPeer, remedy) => {
        if (error !== undefined) this.end(error, remedy);
        else if (hasRunningPeer) this.end(founding);
        else whenNoneHasData();
      }),
    );
  }

  // --------------------------------------------------------------------------- a running cluster

  private join(cluster: InitialCluster): void {
    const { member } = this.ports;
    if (hasDuplicateUrl(cluster)) {
      this.end(`initial cluster ${initialClusterText(cluster)} has duplicate url`);
      return;
    }
    if (member.discovery?.kind === 'registry') {
      this.end('discovery URL should not be set when joining existing initial cluster');
      return;
    }
    const told = this.membersOf(cluster, member.initialClusterToken);
    this.pending.push(joinCluster(this.ports, told, (result, remedy) => this.end(result, remedy)));
  }
}
