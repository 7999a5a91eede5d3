// The socket that the container image's health check connects to (packaging/image/health-check.cjs).
// A response shows that the server has started serving and that its event loop runs.
//
// The address is abstract, so it needs no writable directory. It includes the mount namespace, because
// containers can share a network namespace.

import { readlinkSync } from 'node:fs';
import { createServer } from 'node:net';
import type { Logger } from '../../base/log.js';

export function openHealthSocket(log: Logger): void {
  if (process.env.ETCDTS_HEALTH_SOCKET !== 'true') return;
  const fail = (error: unknown): void => {
    log.warn('failed to open the health check socket', { error: String(error) });
  };
  try {
    createServer((socket) =>
      socket.on('error', () => undefined).end('ok\n', () => socket.destroy()),
    )
      .on('error', fail)
      .listen(`\0etcd-ts-health-${readlinkSync('/proc/self/ns/mnt')}`)
      .unref();
  } catch (error) {
    fail(error);
  }
}
