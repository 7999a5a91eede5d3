// A TCP proxy in front of each member's peer port, which can delay or drop the traffic of a link.
// It learns who has dialed from the X-PeerURLs header, so peers must not use TLS.

import { once } from 'node:events';
import { connect, createServer, type Server, type Socket } from 'node:net';
import type { ClusterProcesses } from '../cluster-processes.js';
import { freePort, type MemberProcess } from '../member-process.js';

export class PeerProxies {
  /** The one-way delay between two members. Infinity drops everything. */
  delayMs: (ends: readonly MemberProcess[]) => number = () => 0;
  private readonly cluster: ClusterProcesses;
  private readonly proxies = new Map<MemberProcess, { server: Server; sockets: Set<Socket> }>();

  constructor(cluster: ClusterProcesses) {
    this.cluster = cluster;
  }

  /** Call this before the members start. */
  async open(): Promise<void> {
    for (const member of this.cluster.members) {
      const port = await freePort();
      member.lastingFlags.push(`--listen-peer-urls=http://127.0.0.1:${port}`);
      const sockets = new Set<Socket>();
      const server = createServer({ noDelay: true }, (socket) => {
        sockets.add(socket.once('close', () => sockets.delete(socket)));
        this.relay(socket, connect({ port, host: '127.0.0.1', noDelay: true }), member);
      });
      this.proxies.set(member, { server, sockets });
      await this.start(member);
    }
  }

  async start(member: MemberProcess): Promise<void> {
    const server = this.proxies.get(member)?.server as Server;
    await once(server.listen(member.peerPort, '127.0.0.1'), 'listening');
  }

  stop(member: MemberProcess): void {
    const proxy = this.proxies.get(member);
    proxy?.server.close();
    for (const socket of proxy?.sockets ?? []) socket.destroy();
  }

  close(): void {
    for (const member of this.proxies.keys()) this.stop(member);
  }

  private relay(dialer: Socket, listener: Socket, member: MemberProcess): void {
    const ends = [member];
    dialer.on('data', (chunk) => {
      if (ends.length > 1) return;
      const url = /^x-peerurls: (\S+)/im.exec(chunk.toString('latin1'))?.[1];
      ends.push(...this.cluster.members.filter(({ peerUrl }) => peerUrl === url));
    });
    const deliver = (run: () => void): void => {
      const delayMs = this.delayMs(ends);
      if (delayMs === 0) run();
      else if (delayMs < Infinity) setTimeout(run, delayMs);
    };
    for (const [from, to] of [
      [dialer, listener],
      [listener, dialer],
    ]) {
      from.on('data', (chunk) => deliver(() => to.write(chunk)));
      from.on('close', () => deliver(() => to.destroy()));
      from.on('error', () => undefined);
    }
  }
}
