// `etcd gateway`: clients connect here, and are led to a member that can be reached. Bytes pass as
// they are, so TLS and every protocol go through.
//
// An endpoint that does not answer costs a client a moment: while one is silent the next is asked,
// and the first that answers has the client.
// Source: etcd server/proxy/tcpproxy.

import {
  CLIENT_CONNECT_TIMEOUT_MS,
  CONNECTIONS_RESERVED,
  GATEWAY_PATIENCE_MS,
} from '../base/limits.js';
import type { Address, Connection, Host, NetworkError } from '../host/host.js';
import {
  type GatewayEndpoint,
  GatewayTargets,
  type Target,
  type TargetPorts,
} from './gateway-targets.js';
import { joinConnections, ScratchWriter } from './tunnel.js';

export interface GatewayPorts extends TargetPorts {
  readonly host: TargetPorts['host'] & Pick<Host, 'limits'>;
}

/** A client takes two descriptors. */
const FILES_PER_CLIENT = 2;

export class TcpGateway {
  private readonly ports: GatewayPorts;
  private readonly targets: GatewayTargets;
  private readonly clientsMax: number;
  private readonly writer = new ScratchWriter();
  private clients = 0;
  private isFull = false;

  constructor(ports: GatewayPorts, endpoints: readonly GatewayEndpoint[]) {
    this.ports = ports;
    this.targets = new GatewayTargets(ports, endpoints);
    const files = ports.host.limits.openFilesMax() - CONNECTIONS_RESERVED;
    this.clientsMax = Math.max(1, Math.floor(files / FILES_PER_CLIENT));
  }

  open(address: Address, done: (error: NetworkError | undefined) => void): void {
    const { host, log } = this.ports;
    host.network.listen(
      address,
      (client) => this.accept(client),
      (error, listener) => {
        if (listener !== undefined) {
          const { address: bound } = listener;
          log.info('ready to proxy client requests', {
            endpoints: this.targets.texts(),
            address: bound.kind === 'tcp' ? `${bound.host}:${bound.port}` : bound.path,
          });
        }
        done(error);
      },
    );
  }

  private accept(client: Connection): void {
    if (this.clients >= this.clientsMax) {
      if (!this.isFull) {
        this.ports.log.warn('file descriptor limit reached; rejecting new client connections', {
          clients: this.clients,
        });
      }
      this.isFull = true;
      client.reset();
      return;
    }
    this.clients += 1;
    new Search(this.ports, this.targets, (server) => {
      if (server !== undefined) joinConnections(client, server, this.writer, () => this.leave());
      else {
        client.reset();
        this.leave();
      }
    }).askNext();
  }

  private leave(): void {
    this.clients -= 1;
    this.isFull = false;
  }
}

/** One client's way to an endpoint; `done` is called once, without one if nobody answers. */
class Search {
  private readonly ports: GatewayPorts;
  private readonly targets: GatewayTargets;
  private done: ((server: Connection | undefined) => void) | undefined;
  private readonly asked = new Set<Target>();
  private open = 0;

  constructor(
    ports: GatewayPorts,
    targets: GatewayTargets,
    done: (server: Connection | undefined) => void,
  ) {
    this.ports = ports;
    this.targets = targets;
    this.done = done;
  }

  askNext(): void {
    if (this.done === undefined) return;
    const target = this.targets.next(this.asked);
    if (target !== undefined) this.ask(target);
    else if (this.open === 0) this.end(undefined);
  }

  private ask(target: Target): void {
    const { timers, network } = this.ports.host;
    const { host, port } = target.endpoint;
    this.asked.add(target);
    this.open += 1;
    const patience = timers.after(GATEWAY_PATIENCE_MS, () => {
      this.targets.delayed(target);
      this.askNext();
    });
    const options = { timeoutMs: CLIENT_CONNECT_TIMEOUT_MS, isBulk: true };
    network.connect({ kind: 'tcp', host, port }, options, (error, connection) => {
      patience.cancel();
      this.open -= 1;
      if (connection === undefined) {
        this.targets.refused(target, error);
        this.askNext();
      } else {
        this.targets.answered(target);
        if (this.done === undefined) connection.reset();
        else this.end(connection);
      }
    });
  }

  private end(server: Connection | undefined): void {
    const { done } = this;
    this.done = undefined;
    done?.(server);
  }
}
