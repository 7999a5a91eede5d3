// Says why a command cannot connect, or gets no response. Go's etcdctl has the former in the log of
// its client library.

import { hex } from '../../base/units.js';
import { connectionHint, connectionStateOf } from '../../client/calls/connection-hint.js';
import type { Client } from '../../client/client.js';
import type { FlagSide } from './command-context.js';

/** A command without a time limit, such as `watch`, reports if it has not connected by then. */
const PATIENCE_MS = 2000;
/** The errors that a lost quorum causes. Many commands wrap them in text of their own. */
const NO_RESPONSE = /context deadline exceeded|request timed out|no leader|^unhealthy cluster$/;
/** The command has already failed, so this only delays its exit. */
const STATUS_TIMEOUT_MS = 250;
const DOCTOR = 'run "etcdctl doctor" to check the quorum and each member';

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
      if (connectionStateOf(client)?.hasConnected === false) this.reportClient(client, side);
    }, PATIENCE_MS).unref();
  }

  /** For a request that waits until a quorum is back. Call the result when a response arrives. */
  awaitResponse(client: Client): () => void {
    const timer = setTimeout(async () => {
      const cause = await missingLeader(client, Number.POSITIVE_INFINITY);
      if (cause !== undefined) this.warn(`Hint: still waiting: ${cause}; ${DOCTOR}`);
    }, PATIENCE_MS).unref();
    return () => clearTimeout(timer);
  }

  /** `error` is the message with which the command fails. */
  async report(error: string): Promise<void> {
    for (const [client, side] of this.clients) this.reportClient(client, side);
    if (this.clients.size === 0 || !NO_RESPONSE.test(error)) return;
    const connected = [...this.clients.keys()].filter(
      (one) => connectionStateOf(one)?.hasConnected,
    );
    const causes = await Promise.all(connected.map((one) => missingLeader(one, STATUS_TIMEOUT_MS)));
    const cause = causes.find((each) => each !== undefined);
    if (cause !== undefined) this.warn(`Hint: ${cause}; ${DOCTOR}`);
    else if (this.reported.size === 0) this.warn(`Hint: ${DOCTOR}`);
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
    for (const failure of connectionStateOf(client)?.failures() ?? []) {
      if (this.reported.has(failure.endpoint.text)) continue;
      this.reported.add(failure.endpoint.text);
      this.warn(`Hint: ${connectionHint(failure, names)}`);
    }
  }
}

/** Status needs no quorum. A login does, so with a password the cause can stay unknown. */
async function missingLeader(client: Client, timeoutMs: number): Promise<string | undefined> {
  const status = await client.rpc.maintenance.status({}, { timeoutMs }).catch(() => undefined);
  if (status?.leader !== 0n) return undefined;
  return `member ${hex(status.header?.memberId ?? 0n)} has no leader, probably because it cannot reach a quorum`;
}
