// Connects --network-threads to the host.

import type { Settings } from '../../config/settings.js';
import type { Address } from '../../host/host.js';
import type { NodeHostOptions } from '../../host/node/node-host.js';
import { ThreadedNetwork } from '../../host/node/threads/threaded-network.js';

export function networkThreads(settings: Settings, count: number): NodeHostOptions['startThreads'] {
  if (count === 0) return undefined;
  const peers = new Set(settings.listener.peerAddresses.map(textOf));
  const isPeerAddress = (address: Address): boolean => peers.has(textOf(address));
  const options = { count, isPeerAddress, reusesPorts: settings.reusesPorts };
  return (border, local) => new ThreadedNetwork(border, local, options);
}

function textOf(address: Address): string {
  return address.kind === 'tcp' ? `${address.host}:${address.port}` : address.path;
}
