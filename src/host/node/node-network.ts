// Network on Node: TCP and unix sockets, TLS for clients, DNS.
//
// - Sockets have no delay (Nagle) and a keep-alive of 30 s, as Go's have.
// - A unix listener removes a socket file that is in its way, unless somebody answers there: after
//   a crash it is stale.
// - A name with both kinds of address is listened on at the IPv4 one, as by Go: clients expect
//   `localhost` to be 127.0.0.1.
// - 0.0.0.0 and :: both accept IPv4 and IPv6, as in Go, or only IPv4 on a host without IPv6.
// - In the programs, a lookup needs no thread of the pool, and does not delay the exit (dns/host-lookup.ts).
// - Every callback of the rooms above runs inside the border.
// - Each listener takes turns of its own with its sockets, and so do those that we have opened: the
//   other members are heard however much clients send.

import { createServer, isIP, type Server, type Socket } from 'node:net';
import { checkServerIdentity } from 'node:tls';
import { withZoneName } from './address-zone.js';
import type { Border } from './border.js';
import {
  type Address,
  type Connection,
  type Listener,
  type Network,
  NetworkError,
  type ConnectOptions,
  type Timers,
  type TlsClientOptions,
  type TlsServerOptions,
} from '../host.js';
import { type ConnectionPorts, NodeConnection, networkErrorOf } from './node-connection.js';
import { dial, KEEP_ALIVE_MS, type OpenTunnel, type SecureCall } from './node-dial.js';
import { ReadingTurns } from './reading-turns.js';
import { TlsContexts } from './tls/tls-contexts.js';
import { tlsError } from './tls/tls-words.js';
import { FILES_RESERVED } from '../../base/limits.js';
import { nodeLimits } from './node-limits.js';
import { countSocket, socketsOpen } from './socket-count.js';
import { lookupHost, lookupNames } from './dns/host-lookup.js';
import { lookupSrv } from './dns/srv-lookup.js';
import type { Handshake } from './tls/tls-intermediates.js';
import { TlsPeers } from './tls/tls-peer.js';
import { clearTimeout, setImmediate, setTimeout } from './real-timers.js';
import { explainBindError, prepareSocketPath, validateSocketPath } from './unix/socket-path.js';

/** Connections that the kernel holds until they are accepted. */
const BACKLOG = 4096;
/** Without `exclusive`, the workers of `node:cluster` share a port, even port 0. */
const LISTENING = { backlog: BACKLOG, exclusive: true };
/** How binding a dual-stack socket fails on a host that has none. */
const NO_DUAL_STACK = ['EAFNOSUPPORT', 'EPROTONOSUPPORT', 'EADDRNOTAVAIL', 'ENOTSUP', 'EINVAL'];
const REUSE_PORT_PLATFORMS = ['linux', 'freebsd', 'sunos', 'aix'];

type ListenDone = (error: NetworkError | undefined, listener: Listener | undefined) => void;
type ConnectDone = (error: NetworkError | undefined, connection: Connection | undefined) => void;
type ResolveDone = (error: NetworkError | undefined, answers: readonly string[]) => void;

export function createNodeNetwork(
  border: Border,
  options: NetworkOptions = { reusesPorts: false },
): NodeNetwork {
  return new NodeNetwork(border, options);
}

export interface NetworkOptions {
  /** Other processes may listen on the same ports (SO_REUSEPORT). */
  readonly reusesPorts: boolean;
  readonly openTunnel?: OpenTunnel | undefined;
  readonly endOfTurn?: Timers['endOfTurn'];
}

/** Older Nodes ignore the option, and libuv rejects it on macOS and Windows. */
export function canReusePorts(
  nodeVersion = process.versions.node,
  platform = process.platform,
): boolean {
  if (!REUSE_PORT_PLATFORMS.includes(platform)) return false;
  const [major = 0, minor = 0] = nodeVersion.split('.').map(Number);
  return major > 23 || (major === 23 && minor >= 1) || (major === 22 && minor >= 12);
}

/** A port that was chosen, and who takes its connections. */
interface Claim {
  accept: (connection: Connection) => void;
  listener: Listener | undefined;
}

export class NodeNetwork implements Network {
  private readonly border: Border;
  private readonly contexts = new TlsContexts();
  /** Of the connections that were opened here. */
  private readonly ports: ConnectionPorts;
  /** Everything that is open, so that `close` leaves nothing behind. */
  private readonly sockets = new Set<Socket>();
  private readonly servers = new Set<Server>();
  /** Cancels the lookups that belong to no socket. */
  private readonly lookups = new Set<() => void>();
  /** By address as text: listeners that wait for who will answer there. */
  private readonly claims = new Map<string, Claim>();
  private keepsAlive = true;
  /** A host that listens leaves descriptors for its files, however many connections it dials. */
  private socketsMax = Number.POSITIVE_INFINITY;
  /** Newer than the types. */
  private readonly shared: { readonly reusePort?: true };
  private readonly openTunnel: OpenTunnel | undefined;
  private readonly endOfTurn: NetworkOptions['endOfTurn'];

  constructor(border: Border, { reusesPorts, openTunnel, endOfTurn }: NetworkOptions) {
    this.endOfTurn = endOfTurn;
    this.border = border;
    this.openTunnel = openTunnel;
    this.ports = {
      border,
      turns: new ReadingTurns(endOfTurn),
      contexts: this.contexts,
      peers: new TlsPeers(),
    };
    this.shared = reusesPorts && canReusePorts() ? { reusePort: true } : {};
  }

  /**
   * Finds a free port, for whom it must be known before he listens: nobody else gets it, and until
   * he does, nobody is answered there.
   */
  claimPort(
    host: string,
    done: (error: NetworkError | undefined, port: number | undefined) => void,
  ): void {
    const claim: Claim = { accept: (connection) => connection.reset(), listener: undefined };
    const accept = (connection: Connection): void => claim.accept(connection);
    this.listen({ kind: 'tcp', host, port: 0 }, accept, (error, listener) => {
      const port = listener?.address.kind === 'tcp' ? listener.address.port : undefined;
      claim.listener = listener;
      if (port !== undefined) this.claims.set(`${host}:${port}`, claim);
      done(error, port);
    });
  }

  listen(address: Address, accept: (connection: Connection) => void, done: ListenDone): void {
    const key = textOf(address);
    const claim = this.claims.get(key);
    if (claim !== undefined) {
      this.claims.delete(key);
      claim.accept = accept;
      setImmediate(() => this.border.run2(done, undefined, claim.listener));
      return;
    }
    const server = createServer({
      allowHalfOpen: true,
      // No byte is read before the owner has said where it goes.
      pauseOnConnect: true,
      noDelay: true,
      keepAlive: address.kind === 'tcp',
      keepAliveInitialDelay: KEEP_ALIVE_MS,
    });
    const path = address.kind === 'unix' ? address.path : undefined;
    const ports = { ...this.ports, turns: new ReadingTurns(this.endOfTurn) };
    server.on('connection', (socket) => {
      this.keep(socket);
      ports.turns.accepted();
      this.border.run1(accept, new NodeConnection(socket, ports, path));
    });
    const fail = (error: NodeJS.ErrnoException): void => {
      this.servers.delete(server);
      this.border.run2(done, networkErrorOf(error), undefined);
    };
    server.once('listening', () => {
      server.removeAllListeners('error');
      // From now on errors are those of single accepts (EMFILE): the next accept tries again.
      server.on('error', () => undefined);
      this.border.run2(done, undefined, this.listenerOf(server, address));
    });
    this.servers.add(server);
    this.socketsMax = nodeLimits.openFilesMax() - FILES_RESERVED;
    if (!this.keepsAlive) server.unref();
    if (address.kind === 'unix') {
      const { path } = address;
      server.once('error', (error) => explainBindError(path, error, fail));
      prepareSocketPath(path, (error) => {
        if (!this.servers.has(server)) return;
        if (error === undefined) server.listen({ path, ...LISTENING });
        else fail(error);
      });
    } else {
      const { host, port } = address;
      this.lookup(host || '::', (error, found) => {
        if (!this.servers.has(server)) return;
        if (error !== null) return fail(error);
        const [wanted] = found;
        const isDualStack = wanted === '::' || (wanted === '0.0.0.0' && !address.isIpv4Only);
        this.bind(server, { hosts: isDualStack ? ['::', '0.0.0.0'] : [wanted], port }, fail);
      });
    }
  }

  /** Binds the first of `hosts` whose address family this machine supports. */
  private bind(
    server: Server,
    { hosts, port }: { hosts: readonly string[]; port: number },
    fail: (error: NodeJS.ErrnoException) => void,
  ): void {
    const [host, ...others] = hosts;
    server.once('error', (error: NodeJS.ErrnoException) => {
      const canFallBack = others.length > 0 && NO_DUAL_STACK.includes(error.code ?? '');
      if (canFallBack && this.servers.has(server)) this.bind(server, { hosts: others, port }, fail);
      else fail(error);
    });
    server.listen({ host: withZoneName(host), port, ...LISTENING, ...this.shared });
  }

  connect(address: Address, options: ConnectOptions, done: ConnectDone): void {
    const tunnel: Socket | undefined = this.openTunnel?.(address, options.timeoutMs, (error) => {
      if (error === undefined) this.establish(address, options, done, tunnel);
      else this.border.run2(done, error, undefined);
    });
    if (tunnel === undefined) this.establish(address, options, done);
    else this.keep(tunnel);
  }

  private establish(
    address: Address,
    options: ConnectOptions,
    done: ConnectDone,
    tunnel?: Socket,
  ): void {
    const { tls } = options;
    const context = tls && this.contexts.of(tls);
    if (context instanceof NetworkError) {
      tunnel?.destroy();
      setImmediate(() => this.border.run2(done, context, undefined));
      return;
    }
    const invalid = address.kind === 'unix' ? validateSocketPath('dial', address.path) : undefined;
    if (invalid !== undefined) {
      setImmediate(() => this.border.run2(done, invalid, undefined));
      return;
    }
    if (socketsOpen() >= this.socketsMax) {
      const error = new NetworkError('EMFILE', `connect ${textOf(address)}: too many open files`);
      setImmediate(() => this.border.run2(done, error, undefined));
      return;
    }
    const call = tls && context && { address, tls, context };
    const { socket, handshake } = dial(address, options, call, tunnel);
    if (socket !== tunnel) this.keep(socket);
    // Connected, failed, timed out: whichever comes first is the answer.
    let isDone = false;
    const finish = (error: NetworkError | undefined) => {
      if (isDone) return;
      isDone = true;
      clearTimeout(timer);
      socket.removeListener('error', onError);
      if (error !== undefined) {
        // A late error of a socket that is given up has nobody to hear it, and must not be thrown.
        socket.on('error', () => undefined);
        socket.destroy();
        this.border.run2(done, error, undefined);
        return;
      }
      const path = address.kind === 'unix' ? address.path : undefined;
      const connection = new NodeConnection(socket, this.ports, path, tunnel && address);
      if (tls !== undefined && handshake !== undefined) connection.register(tls);
      this.border.run2(done, undefined, connection);
    };
    const onError = (error: NodeJS.ErrnoException) => finish(networkErrorOf(error));
    const timer = setTimeout(
      () => finish(new NetworkError('ETIMEDOUT', `connect ${textOf(address)}: timed out`)),
      options.timeoutMs,
    );
    if (!this.keepsAlive) timer.unref();
    // Also where `close` has cut it, which is no error.
    socket.once('close', () => clearTimeout(timer));
    socket.once('error', onError);
    socket.once(tls === undefined ? 'connect' : 'secureConnect', () => {
      const error = call && handshake && serverError(this.ports.peers, handshake, call);
      finish(error === undefined ? undefined : tlsError(error));
    });
    if (socket === tunnel) finish(undefined);
  }

  resolve(kind: 'address' | 'srv' | 'ptr', name: string, done: ResolveDone): void {
    const answer = (error: NodeJS.ErrnoException | null, answers: readonly string[]) => {
      this.border.run2(done, error === null ? undefined : networkErrorOf(error), answers);
    };
    if (kind === 'address') {
      this.lookup(name, answer);
    } else if (kind === 'srv') {
      lookupSrv(name, (error, found) => answer(error, found.map(hostAndPort)));
    } else if (isIP(name) === 0) {
      // A socket that was reset has no remote address.
      setImmediate(() => answer(new NetworkError('EINVAL', `invalid IP address "${name}"`), []));
    } else {
      this.lookup(name, answer, lookupNames);
    }
  }

  tlsComplaint(options: TlsServerOptions | TlsClientOptions): string | undefined {
    const context = this.contexts.of(options);
    return context instanceof NetworkError ? context.message : undefined;
  }

  /** Whether what is open keeps the process alive; it does unless told otherwise. */
  keepAlive(isOn: boolean): void {
    this.keepsAlive = isOn;
    for (const handle of [...this.servers, ...this.sockets]) {
      if (isOn) handle.ref();
      else handle.unref();
    }
  }

  /** Cuts every connection and listener. */
  close(): void {
    for (const server of this.servers) server.close();
    this.servers.clear();
    for (const socket of this.sockets) socket.destroy();
    for (const cancel of this.lookups) cancel();
    this.lookups.clear();
  }

  private lookup(name: string, done: Parameters<typeof lookupHost>[1], start = lookupHost): void {
    const cancel = start(name, (error, found) => {
      this.lookups.delete(cancel);
      done(error, found);
    });
    this.lookups.add(cancel);
  }

  private keep(socket: Socket): void {
    this.sockets.add(socket);
    countSocket(socket);
    if (!this.keepsAlive) socket.unref();
    socket.once('close', () => this.sockets.delete(socket));
  }

  private listenerOf(server: Server, asked: Address): Listener {
    // Port 0 was asked for: here is which one it became.
    const bound = server.address();
    const address: Address =
      asked.kind === 'tcp' && bound !== null && typeof bound === 'object'
        ? {
            kind: 'tcp',
            host: asked.host === '0.0.0.0' ? asked.host : bound.address,
            port: bound.port,
          }
        : asked;
    return {
      address,
      close: (done) => {
        this.servers.delete(server);
        // Node's own callback waits for the last connection; the port's does not.
        server.close();
        if (done !== undefined) setImmediate(() => this.border.run(done));
      },
    };
  }
}

/** Why the server's certificate is rejected; undefined if it is accepted. */
function serverError(
  peers: TlsPeers,
  handshake: Handshake,
  { address, tls, context }: SecureCall,
): string | undefined {
  // Verification may remove the certificate from the socket.
  const leaf = tls.judgeServer === undefined ? handshake.socket.getPeerCertificate() : undefined;
  const error = peers.verify(handshake, context, 'serverAuth');
  if (error !== undefined) return error;
  const certificate = peers.certificateOf(handshake.socket);
  if (certificate === undefined) return 'tls: the server presented no certificate';
  if (tls.judgeServer !== undefined) return tls.judgeServer(certificate);
  const name = tls.serverName || (address.kind === 'tcp' ? address.host : 'localhost');
  const mismatch = leaf && checkServerIdentity(name, leaf);
  return mismatch && `tls: failed to verify certificate: ${mismatch.message}`;
}

function hostAndPort(record: { name: string; port: number }): string {
  return `${record.name}:${record.port}`;
}

function textOf(address: Address): string {
  return address.kind === 'tcp' ? `${address.host}:${address.port}` : address.path;
}
