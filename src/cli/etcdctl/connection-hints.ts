// Says why a command cannot connect. Go's etcdctl has that in the log of its client library.

import { CONNECTIONS, connectionHint } from '../../client/calls/connection-hint.js';
import type { Client } from '../../client/client.js';
import type { FlagSide } from './command-context.js';

/** A command without a time limit, such as `watch`, reports if it has not connected by then. */
const PATIENCE_MS = 2000;

export class ConnectionHints {
  private readonly clients = new Map<Client, FlagSide>();
  /** Each endpoint is reported once. */
  private readonly reported = new Set<string>();
  private readonly warn: (line: string) => void;
  private readonly hasCertsDir: (side: FlagSide) => boolean;

  constructor(warn: (line: string) => void, hasCertsDir: (side: FlagSide) => boolean) {
    this.hasCertsDir = hasCertsDir;
    this.warn = warn;
  }

  add(client: Client, side: FlagSide): void {
    this.clients.set(client, side);
    setTimeout(() => {
      if (CONNECTIONS.get(client)?.hasConnected === false) this.reportClient(client, side);
    }, PATIENCE_MS).unref();
  }

  report(): void {
    for (const [client, side] of this.clients) this.reportClient(client, side);
  }

  private reportClient(client: Client, side: FlagSide): void {
    const names = {
      endpoints: side === '' ? '--endpoints' : 'the destination',
      ca: `--${side}cacert`,
      pair: `--${side}cert and --${side}key`,
      ...(this.hasCertsDir(side) && {
        ca: `ca.crt in --${side}certs-dir`,
        pair: `--${side}certs-dir`,
      }),
    };
    for (const failure of CONNECTIONS.get(client)?.failures() ?? []) {
      if (this.reported.has(failure.endpoint.text)) continue;
      this.reported.add(failure.endpoint.text);
      this.warn(`Hint: ${connectionHint(failure, names)}`);
    }
  }
}
