// Logs the connections that a limit or a protocol error ends, at most once a minute per host and reason.

import type { Logger } from '../base/log.js';
import { ThrottledLog } from '../base/throttled-log.js';
import type { Address, Clock } from '../host/host.js';
import { hostAndPort } from '../wire/ip-address.js';

export type OnDisconnect = (address: Address, reason: string) => void;

export function disconnectLog(log: Logger, clock: Clock): OnDisconnect {
  const throttled = new ThrottledLog(log, clock);
  return (address, reason) => {
    const host = address.kind === 'tcp' ? address.host : 'unix';
    // A number in the reason can be the client's choice.
    const source = `${host} ${reason.replace(/\d+/g, '')}`;
    throttled.write({ message: 'closed a connection', source }, () => ({
      'remote-addr': address.kind === 'tcp' ? hostAndPort(address) : host,
      reason,
    }));
  };
}
