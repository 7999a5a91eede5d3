// The network of a test cluster: a namespace and a new address for each pod, and a caching DNS server
// on loopback. Only for use inside the test's own namespaces (own-namespaces.ts).

import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { join } from 'node:path';
import { addressResponse } from '../../../harness/name-server.js';
import { run } from '../../../harness/own-namespaces.js';

export const NODE_ADDRESS = '10.244.0.1';
export const DNS_ADDRESS = '10.96.0.10';

export interface Sandbox {
  readonly address: string;
  /** The path of its network namespace. */
  readonly path: string;
  remove(): void;
}

export class PodNetwork {
  /** No name with one of these suffixes resolves. */
  readonly failingDomains = new Set<string>();
  private readonly records = new Map<string, string>();
  /** Like CoreDNS, it also caches that a name does not exist. */
  private readonly cache = new Map<string, { address: string | undefined; expiresMs: number }>();
  private readonly socket = createSocket('udp4');
  private readonly folder: string;
  private readonly cacheMs: number;
  private sandboxes = 0;

  constructor(folder: string, cacheMs: number) {
    this.folder = folder;
    this.cacheMs = cacheMs;
  }

  async start(): Promise<void> {
    run(`ip link set lo up && ip address add ${DNS_ADDRESS}/32 dev lo &&
      ip link add pods address 02:00:00:00:00:01 type bridge &&
      ip address add ${NODE_ADDRESS}/24 dev pods && ip link set pods up`);
    this.socket.on('message', (query, { port, address }) => {
      const response = addressResponse(query, (name) => this.resolve(name));
      this.socket.send(response, port, address, () => undefined);
    });
    await once(this.socket.bind(53, DNS_ADDRESS), 'listening');
  }

  stop(): void {
    this.socket.close();
  }

  addSandbox(name: string): Sandbox {
    const number = ++this.sandboxes;
    const [address, link] = [`10.244.0.${number + 1}`, `pod${number}`];
    const path = join(this.folder, `net-${link}`);
    run(`touch ${path} && unshare --net=${path} true &&
      ip link add ${link} type veth peer name eth0 netns ${path} &&
      ip link set ${link} master pods up &&
      nsenter --net=${path} sh -ec 'ip link set lo up; ip address add ${address}/24 dev eth0
        ip link set eth0 up; ip route add default via ${NODE_ADDRESS}'`);
    this.records.set(name, address);
    const remove = (): void => {
      this.records.delete(name);
      run(`ip link delete ${link} && umount ${path}`);
    };
    return { address, path, remove };
  }

  /** Gives a name to a server that listens on the node's address. */
  addNodeService(name: string): void {
    this.records.set(name, NODE_ADDRESS);
  }

  /** Whether a query would return something other than the pod's address. */
  isStale(name: string): boolean {
    const cached = this.cache.get(name);
    return !!cached && cached.expiresMs > Date.now() && cached.address !== this.records.get(name);
  }

  /** Starts a full caching period, which is the worst case for a pod that is about to restart. */
  refresh(name: string): void {
    this.cache.set(name, { address: this.records.get(name), expiresMs: Date.now() + this.cacheMs });
  }

  private resolve(name: string): string | undefined {
    if ([...this.failingDomains].some((domain) => name.endsWith(domain))) return undefined;
    if ((this.cache.get(name)?.expiresMs ?? 0) <= Date.now()) this.refresh(name);
    return this.cache.get(name)?.address;
  }
}
