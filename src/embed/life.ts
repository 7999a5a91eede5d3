// One life of an embedded member: from the choice of its ports until every port and file is closed.
//
// A member that fails does nothing more itself, for nobody may be answered after a fault. Its host
// is closed under it, and lets go of what it had open; so ends also one that is killed.

import { isError } from '../base/is-error.js';
import type { Logger } from '../base/log.js';
import type { Address, Disk, Host } from '../host/host.js';
import { createNodeHost, type NodeHost } from '../host/node/node-host.js';
import type { Server } from '../server/server.js';
import type { Faults } from './faults.js';
import type { ReachableMember } from './local-port.js';
import { Member } from './member.js';
import { complaint } from './option-texts.js';
import { listenAddresses } from '../config/listen-addresses.js';
import type { Settings } from '../config/settings.js';
import { createNodeBackups } from '../host/node/backup/node-backups.js';
import { createNodeLogins } from '../host/node/node-logins.js';

const STOPPED = 'the member was stopped';
const REMOVED = 'the member has been permanently removed from the cluster';

export interface LifeOptions {
  readonly reusesPorts: boolean;
  readonly faults: Faults;
  readonly peerAddresses: () => readonly Address[];
  /** Where its files are, of the host that it lives on. */
  readonly diskOf: (host: Host) => Disk;
  /** It ends by itself, and from now on answers nobody; its files may still be open. */
  readonly failed: (error: Error) => void;
  /** It is away for a repair (undefined), or back from one. */
  readonly repairing: (member: ReachableMember | undefined) => void;
}

export class Life {
  /** Resolves when nothing of it is left, with what it died of. */
  readonly ended: Promise<Error | undefined>;
  private readonly options: LifeOptions;
  private host: NodeHost;
  private keepsAlive = true;
  private member: Member | undefined;
  private isClosed = false;
  private tellEnded: (error: Error | undefined) => void = ignore;

  constructor(options: LifeOptions) {
    this.options = options;
    this.host = this.newHost();
    this.ended = new Promise((resolve) => {
      this.tellEnded = resolve;
    });
  }

  /** The URL with a free port in place of 0. */
  choosePort(url: string): Promise<string> {
    const [address] = listenAddresses([url]);
    if (address?.kind !== 'tcp' || address.port !== 0) return Promise.resolve(url);
    return new Promise((resolve, reject) => {
      this.host.claimPort(address.host, (error, port) => {
        if (error === undefined) resolve(url.replace(/:0$/, `:${port}`));
        else reject(new Error(error.message));
      });
      void this.ended.then(() => reject(new Error(STOPPED)));
    });
  }

  /** Resolves when it serves; rejects with the one line that says why it does not. */
  start(settings: Settings, log: Logger): Promise<ReachableMember> {
    const { member: options, listener, peerTls } = settings;
    const { host } = this;
    const disk = this.options.diskOf(host);
    return new Promise((resolve, reject) => {
      const member = new Member({
        ...{
          host: {
            ...host,
            ...this.options.faults.wrap(host, this.options.peerAddresses()),
            disk,
            logins: createNodeLogins(host.enter),
            backups: createNodeBackups(host.enter),
          },
          log,
          options,
          listener,
          peerTls,
        },
        ready: () => resolve({ methods: member.methods, enter: host.enter }),
        failed: (message) => this.fail(complaint(message)),
        fatal: (error) => this.fail(error),
        restart: () => this.restart(settings, log, resolve),
        removed: () => this.fail(new Error(REMOVED)),
      });
      this.member = member;
      // Without effect on one that has served.
      void this.ended.then((error) => reject(error ?? new Error(STOPPED)));
      member.start();
    });
  }

  get isLeader(): boolean {
    return !this.isClosed && this.member?.server?.isLeader() === true;
  }

  get server(): Server | undefined {
    return this.isClosed ? undefined : this.member?.server;
  }

  /** Runs it like a callback of the member: an exception stops the member. */
  enter(run: () => void): void {
    this.host.enter(run);
  }

  keepAlive(isOn: boolean): void {
    this.keepsAlive = isOn;
    this.host.keepAlive(isOn);
  }

  stop(): void {
    if (this.isClosed) return;
    if (this.member === undefined) this.close(undefined);
    else this.member.stop(() => this.close(undefined));
  }

  /** As if its process had ended: connections break, and nothing more is written. */
  kill(): void {
    this.close(undefined);
  }

  private newHost(): NodeHost {
    const { reusesPorts } = this.options;
    return createNodeHost({ onFatal: (thrown) => this.crash(thrown), reusesPorts });
  }

  private restart(
    settings: Settings,
    log: Logger,
    started: (member: ReachableMember) => void,
  ): void {
    const ready = (member: ReachableMember): void => {
      this.options.repairing(member);
      started(member);
    };
    this.member = undefined;
    this.options.repairing(undefined);
    this.host.close(() => {
      if (this.isClosed) return;
      this.host = this.newHost();
      this.host.keepAlive(this.keepsAlive);
      // A failure has ended this life, and `ended` reports it.
      this.start(settings, log).then(ready, ignore);
    });
  }

  private crash(thrown: unknown): void {
    const error = isError(thrown) ? thrown : new Error(String(thrown));
    if (this.member === undefined) this.fail(error);
    else this.member.crash(error);
  }

  private fail(error: Error): void {
    if (this.isClosed) return;
    this.options.failed(error);
    this.close(error);
  }

  private close(error: Error | undefined): void {
    if (this.isClosed) return;
    this.isClosed = true;
    this.host.close(() => this.tellEnded(error));
  }
}

function ignore(): void {}
