// The state of one run: the machines, the membership as last seen, the ledger of acknowledged writes,
// and the transcript of commands.

import type { Client } from '../../../src/client/client.js';
import type { Option, Setting } from '../setting.js';
import type { Machine, Release, Site } from '../sites/site.js';
import type { Action, File } from './actions.js';
import { type Flags, Host, type Origin } from './host.js';

export interface Member {
  /** Hexadecimal. */
  readonly id: string;
  readonly host: Host;
  readonly peerUrl: string;
  readonly isLearner: boolean;
}

export interface RunOptions {
  /** Runs in place of the current release. */
  readonly reference?: Release;
  readonly trace?: (line: string) => void;
}

export const ROOT_ACCOUNT = { user: 'root', password: 'secret' } as const;
export const ROOT_CERTS = 'pki/clients/root';
const HOSTS_MAX = 8;
const POLL_MS = 100;

export class World {
  readonly site: Site;
  readonly setting: Setting;
  readonly options: RunOptions;
  /** The operator's own machine. */
  readonly admin: Machine;
  readonly hosts: readonly Host[];
  readonly transcript: string[] = [];
  /** What happened so far, for the signatures of known faults and exceptions. */
  readonly facts = new Set<string>();
  /** The names of the members whose files the drill has damaged. */
  readonly damaged = new Set<string>();
  readonly counts = new Map<string, number>();
  readonly snapshots: File[] = [];
  /** For a restore of all members, the commands that bring each one into its history. */
  readonly recipes = new Map<Origin, ReadonlyMap<Host, readonly Action[]>>();
  readonly lastRestores = new Map<Host, Action>();
  /** The history that the operator wants. */
  origin: Origin;
  /** The writes that the members of that history must serve. */
  ledger = new Map<string, string>();
  /** Damaged values that the operator has accepted. */
  readonly acceptedValues = new Set<string>();
  members: readonly Member[] = [];
  /** The hosts of that history that served at the last check. */
  serving: readonly Host[] = [];
  /** The flags that a new machine gets, beside its name, directories and URLs. */
  sharedFlags: Flags = {};
  scheme = { client: 'http', peer: 'http' };
  hasCertificates = false;
  hasRoot = false;
  /** The members that exited or did not serve in this step, with the reason. */
  outages: string[] = [];
  /** The operator has made a mistake, and may undo it where no advice helps. */
  isCareless = false;
  /** Replaces the wrong file or directory of this step with the right one. */
  correction: readonly Action[] = [];
  private readonly clients = new Map<string, Client>();
  private readonly origins = new Set<Origin>();
  private serial = 0;

  constructor(site: Site, setting: Setting, options: RunOptions) {
    this.site = site;
    this.setting = setting;
    this.options = options;
    this.admin = site.machine('admin');
    const layout = { isRelative: this.has('relative-path'), hasWalDir: this.has('wal-dir') };
    this.hosts = Array.from(
      { length: HOSTS_MAX },
      (_, index) => new Host(site.machine(`m${index + 1}`), layout),
    );
    this.origin = this.newOrigin('bootstrap');
  }

  has(option: Option): boolean {
    return this.setting.options.includes(option);
  }

  /** The hosts of the members, by name. */
  get roster(): Host[] {
    return this.hosts.filter((host) => this.memberOf(host));
  }

  get voters(): Host[] {
    return this.roster.filter((host) => !this.memberOf(host)?.isLearner);
  }

  memberOf(host: Host): Member | undefined {
    return this.members.find((member) => member.host === host);
  }

  isCurrent(host: Host): boolean {
    return host.directory.origin === this.origin;
  }

  /** A machine that was never used. */
  spareHost(): Host | undefined {
    return this.hosts.find(({ flags, isOff }) => flags.name === undefined && !isOff);
  }

  newOrigin(kind: Origin['kind']): Origin {
    return { kind, keeps: undefined, earlierVoters: this.voters };
  }

  /** The first start in a history gives up the writes that its consent covers. Later ones do not. */
  adopt(origin: Origin): void {
    if (origin.kind === 'empty' || this.origins.has(origin)) return;
    this.origins.add(origin);
    this.origin = origin;
    this.ledger = new Map(origin.keeps);
    this.serving = [];
  }

  /** The unit file of a new member, without the flags that bootstrap it. */
  unitOf(host: Host): Flags {
    const client = host.url('client', this.scheme.client);
    const peer = host.url('peer', this.scheme.peer);
    return {
      name: host.name,
      'data-dir': host.dataDir,
      'wal-dir': host.walDir,
      'listen-client-urls': client,
      'advertise-client-urls': client,
      'listen-peer-urls': peer,
      'initial-advertise-peer-urls': peer,
      ...this.sharedFlags,
    };
  }

  peerUrlOf(host: Host): string {
    return String(host.flags['initial-advertise-peer-urls'] ?? host.url('peer', this.scheme.peer));
  }

  initialCluster(hosts: readonly Host[]): string {
    return hosts.map((host) => `${host.name}=${this.peerUrlOf(host)}`).join();
  }

  /** The client URLs of the running voters, or else of all. */
  endpoints(except?: Host): string {
    const others = this.hosts.filter((host) => host !== except && host.flags.name !== undefined);
    const running = others.filter(
      (host) => host.isRunning && this.isCurrent(host) && !this.memberOf(host)?.isLearner,
    );
    const known = running.filter((host) => this.memberOf(host));
    const [chosen = [except ?? this.hosts[0]]] = [known, running, others].filter(
      ({ length }) => length > 0,
    );
    const urls = chosen.map(({ clientUrl }) => clientUrl);
    // A client uses TLS for all of its endpoints or for none.
    return urls.filter((url) => url[4] === urls[0][4]).join();
  }

  clientOf({ clientUrl }: Host): Client {
    const key = `${clientUrl} ${this.hasRoot}`;
    const client =
      this.clients.get(key) ??
      this.site.client({
        endpoints: clientUrl,
        monotonicReads: false,
        ...(clientUrl.startsWith('https') && { certsDir: `${this.admin.home}/${ROOT_CERTS}` }),
        ...(this.hasRoot && { account: ROOT_ACCOUNT }),
      });
    this.clients.set(key, client);
    return client;
  }

  /** A new connection skips the backoff of the old one, and has no token of an earlier cluster. */
  reconnect(host: Host): void {
    const key = `${host.clientUrl} ${this.hasRoot}`;
    this.clients.get(key)?.close();
    this.clients.delete(key);
  }

  /** A number for a name that must be unique. */
  next(): number {
    return ++this.serial;
  }

  count(name: string): void {
    this.counts.set(name, (this.counts.get(name) ?? 0) + 1);
  }

  record({ name }: { readonly name: string }, command: string): void {
    this.write(`${name}$ ${command}`);
  }

  note(text: string): void {
    this.write(`# ${text}`);
  }

  /** Returns whether the condition came true in time. */
  async until(condition: () => boolean, timeoutMs: number): Promise<boolean> {
    const deadlineMs = this.site.nowMs() + timeoutMs;
    while (!condition() && this.site.nowMs() < deadlineMs) await this.site.sleep(POLL_MS);
    return condition();
  }

  private write(line: string): void {
    this.transcript.push(line);
    this.options.trace?.(`${(this.site.nowMs() / 1000).toFixed(1).padStart(7)} ${line}`);
  }
}
