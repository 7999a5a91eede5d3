// The founding members as DNS knows them: SRV records of a domain.
//
// Two services are asked for, `_etcd-server-ssl` for members that speak TLS and `_etcd-server` for
// the others, and their answers count together. A record says where a member is, not what it is
// called: ours is the one that leads to an address that we advertise; the others get numbers until
// they tell their names (ids come from the URLs, so all founders agree all the same).
//
// A target that has no address is left out, as etcd does: but only after it was asked for again for
// a while, since founders that see different members found different clusters. The records are
// awaited for the same time, until they include this member.
// Source: etcd client/pkg/srv/srv.go, server/embed/config.go (GetDNSClusterNames).

import { HOST_LOOKUP_MS, HOST_LOOKUP_PAUSE_MS } from '../base/limits.js';
import type { NetworkError } from '../host/host.js';
import { type LookupPorts, lookUpHosts, lookupWords } from './host-addresses.js';
import { type InitialCluster, parseInitialCluster } from './initial-cluster.js';
import { type Addresses, differenceOf, namesIn } from './url-match.js';

export interface SrvQuestion {
  readonly domain: string;
  /** Behind the names of the services, after a dash; empty: none. */
  readonly serviceName: string;
  /** Ours. */
  readonly name: string;
  readonly advertisePeerUrls: readonly string[];
}

/** `done` once, later; a text says why there is no cluster. */
export function foundersFromSrv(
  ports: LookupPorts,
  question: SrvQuestion,
  done: (cluster: InitialCluster | string) => void,
): { cancel(): void } {
  let isLate = false;
  let pending: { cancel(): void };
  const deadline = ports.timers.after(HOST_LOOKUP_MS, () => {
    isLate = true;
  });
  const attempt = (): void => {
    const search = new SrvSearch(ports, question, (cluster) => {
      if (typeof cluster === 'string' && !isLate && !search.hasOwnRecord) {
        ports.log.warn('the SRV records do not list this member yet; retrying', { error: cluster });
        pending = ports.timers.after(HOST_LOOKUP_PAUSE_MS, attempt);
        return;
      }
      deadline.cancel();
      done(cluster);
    });
    pending = search;
    search.start();
  };
  attempt();
  return {
    cancel: () => {
      deadline.cancel();
      pending.cancel();
    },
  };
}

/** One of the two services. */
interface Service {
  readonly scheme: 'https' | 'http';
  readonly service: string;
  /** `host:port` each. */
  targets: readonly string[];
  error: string | undefined;
}

class SrvSearch {
  /** A record leads to this member, with whichever scheme. */
  hasOwnRecord = false;
  private readonly ports: LookupPorts;
  private readonly question: SrvQuestion;
  private readonly done: (cluster: InitialCluster | string) => void;
  private readonly services: readonly Service[];
  private lookup: { cancel(): void } | undefined;
  private isCancelled = false;
  private open = 2;
  /** Members whose names we do not know. */
  private nameless = 0;

  constructor(
    ports: LookupPorts,
    question: SrvQuestion,
    done: (cluster: InitialCluster | string) => void,
  ) {
    this.ports = ports;
    this.question = question;
    this.done = done;
    const suffix = question.serviceName === '' ? '' : `-${question.serviceName}`;
    const none = { targets: [], error: undefined };
    this.services = [
      { scheme: 'https', service: `etcd-server-ssl${suffix}`, ...none },
      { scheme: 'http', service: `etcd-server${suffix}`, ...none },
    ];
  }

  start(): void {
    for (const one of this.services) {
      const record = `_${one.service}._tcp.${this.question.domain}`;
      this.ports.network.resolve('srv', record, (error, targets) => {
        if (error === undefined && targets.length > 0) one.targets = targets.map(withoutLastDot);
        else one.error = queryWords(one.service, record, error);
        this.open -= 1;
        if (this.open === 0 && !this.isCancelled) this.lookUp();
      });
    }
  }

  cancel(): void {
    this.isCancelled = true;
    this.lookup?.cancel();
  }

  private lookUp(): void {
    const urls = this.services.flatMap(({ scheme, targets }) => {
      return targets.map((target) => `${scheme}://${target}`);
    });
    const names = urls.length === 0 ? [] : namesIn([...urls, ...this.question.advertisePeerUrls]);
    this.lookup = lookUpHosts(this.ports, names, (addresses) => this.done(this.judge(addresses)));
  }

  private judge(addresses: Addresses): InitialCluster | string {
    const { name, advertisePeerUrls } = this.question;
    const unknown = namesIn(advertisePeerUrls).map((host) => addresses.get(host));
    const lost = unknown.find((found) => typeof found === 'string');
    if (typeof lost === 'string') return lost;
    const items: string[] = [];
    for (const one of this.services) {
      const found = this.membersOf(one, addresses);
      items.push(...found);
      this.logService(one, found);
    }
    const errors = this.services.flatMap(({ error }) => (error === undefined ? [] : [error]));
    if (errors.length > 0) {
      this.ports.log.warn('failed to resolve during SRV discovery', { error: errors.join('\n') });
    }
    if (items.length === 0) return errors.join('\n');
    for (const node of items) {
      this.ports.log.info('got bootstrap from DNS for etcd-server', { node });
    }
    const cluster = parseInitialCluster(items.join(','));
    if (typeof cluster === 'string' || cluster.has(name)) return cluster;
    return `cannot find local etcd member ${JSON.stringify(name)} in SRV records`;
  }

  /** `name=url` of each. */
  private membersOf(one: Service, addresses: Addresses): string[] {
    const { name, advertisePeerUrls } = this.question;
    const items: string[] = [];
    const query = `error querying DNS SRV records for _${one.service}`;
    for (const target of one.targets) {
      const url = `${one.scheme}://${target}`;
      const [address] = namesIn([url]).map((host) => addresses.get(host));
      if (typeof address === 'string') {
        one.error ??= `${query} ${address}`;
        continue;
      }
      const own = advertisePeerUrls.find((ours) => {
        const sameScheme = `${one.scheme}${ours.slice(ours.indexOf(':'))}`;
        return differenceOf([url], [sameScheme], addresses) === undefined;
      });
      this.hasOwnRecord ||= own !== undefined;
      if (own !== undefined && !own.startsWith(`${one.scheme}:`)) {
        const where = `bootstrap at ${url} from DNS for ${one.service}`;
        one.error ??= `${query} ${where} has scheme mismatch with expected peer ${own}`;
      } else items.push(`${own === undefined ? this.nameless++ : name}=${url}`);
    }
    // As etcd: what is wrong with one record is only told where there is no other.
    if (items.length > 0) one.error = undefined;
    return items;
  }

  private logService(one: Service, found: readonly string[]): void {
    const kind = one.scheme === 'https' ? 'etcd-server-ssl' : 'etcd-server';
    this.ports.log.info(`get cluster for ${kind} SRV`, {
      'service-scheme': one.scheme,
      'service-name': one.service,
      'server-name': this.question.name,
      'discovery-srv': this.question.domain,
      'advertise-peer-urls': this.question.advertisePeerUrls,
      'found-cluster': found,
      ...(one.error === undefined ? {} : { error: one.error }),
    });
  }
}

function queryWords(service: string, record: string, error: NetworkError | undefined): string {
  return `error querying DNS SRV records for _${service} ${lookupWords(record, error)}`;
}

/** `host.:port`: some resolvers keep the dot that ends a full name. */
function withoutLastDot(target: string): string {
  return target.replace(/\.(?=:\d+$)/, '');
}
