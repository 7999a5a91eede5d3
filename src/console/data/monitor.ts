// Polls the session and the cluster report for all pages.
//
// A hidden tab only renews its simple token, if it has one, because a new login is impossible once
// the quorum is lost. That request does not count towards a tenant's rate limit.

import { type Cluster, isRestored, readCluster } from './cluster.js';
import { Contents } from './contents.js';
import { findingsOf } from './findings.js';
import { explain, needsLogin } from './gateway.js';
import { readSession, type Session } from './session.js';
import type { Store } from './store.js';

const POLL_MS = 2000;
const TOKEN_RENEWAL_MS = 30_000;
const TIMEOUT_MS = 10_000;
/** Other tokens expire whether or not they are used. */
const SIMPLE_TOKEN = /^\w+\.\d+$/;

export class Monitor {
  /** Kept while the user logs in again, so that an open editor survives. */
  session: Session | undefined;
  cluster: Cluster | undefined;
  /** The report before `cluster`, at least a second older. */
  earlierCluster: Cluster | undefined;
  /** Why the last poll failed, or ''. */
  error = '';
  isLoginRequired = false;
  /** Increases when pages must load their data again. */
  epoch = 0;
  /** How often the cluster was found restored or replaced. Revisions from before mean nothing then. */
  restores = 0;
  /** Unlike `cluster`, it outlasts a login. */
  private lastReport: Cluster | undefined;
  private readonly store: Store;
  private readonly contents: Contents;
  private readonly onChange: () => void;
  private round: AbortController | undefined;
  private timer: ReturnType<typeof setTimeout> | undefined;

  constructor(store: Store, onChange: () => void) {
    this.store = store;
    this.contents = new Contents(store.gateway);
    this.onChange = onChange;
    document.addEventListener('visibilitychange', () => this.poll());
    void this.poll();
  }

  /** Call it after changing something in the cluster. */
  refresh(): void {
    this.epoch++;
    this.onChange();
    void this.poll();
  }

  /** The reload clears the page, its title and its address. A page cannot clear the browser's history. */
  logOut(): void {
    const { gateway } = this.store;
    gateway.setLogin(undefined);
    history.replaceState({ prefersToken: gateway.prefersToken }, '', location.pathname);
    location.reload();
  }

  /** Returns the text for a failed request, and shows the login form if that would help. */
  handle(error: unknown): string {
    if (needsLogin(error) && !this.isLoginRequired) this.requireLogin();
    return explain(error);
  }

  async poll(): Promise<void> {
    const round = new AbortController();
    this.round?.abort();
    this.round = round;
    clearTimeout(this.timer);
    if (document.hidden) {
      this.timer = setInterval(() => this.renewToken(round.signal), TOKEN_RENEWAL_MS);
      return;
    }
    this.timer = setTimeout(() => round.abort(), TIMEOUT_MS);
    try {
      await this.read(round.signal);
    } catch (error) {
      if (this.round !== round) return;
      const message = this.handle(error);
      this.error = needsLogin(error) ? '' : message;
    }
    clearTimeout(this.timer);
    this.timer = setTimeout(() => this.poll(), POLL_MS);
    this.onChange();
  }

  /** A failure shows in the first poll of the visible tab. */
  private renewToken(signal: AbortSignal): void {
    const { gateway } = this.store;
    if (!SIMPLE_TOKEN.test(gateway.login?.token ?? '')) return;
    readSession(gateway, signal).catch(() => undefined);
    // The serving member renews it only on etcd-ts members.
    for (const { directUrl } of this.cluster?.members ?? []) {
      if (directUrl)
        gateway.callAt(directUrl, 'maintenance/status', {}, signal).catch(() => undefined);
    }
  }

  private async read(signal: AbortSignal): Promise<void> {
    const { store } = this;
    const session = await readSession(store.gateway, signal);
    signal.throwIfAborted();
    if (!session.authEnabled && store.gateway.login) store.gateway.setLogin(undefined);
    const isChanged = JSON.stringify(session) !== JSON.stringify(this.session);
    if (isChanged || this.isLoginRequired || this.error !== '') {
      store.isStale = !session.hasLeader;
      store.readable = session.readable;
      this.session = session;
      this.isLoginRequired = false;
      this.error = '';
      this.epoch++;
      this.onChange();
    }
    const cluster = await readCluster(store.gateway, signal);
    signal.throwIfAborted();
    if (this.lastReport && isRestored(this.lastReport, cluster)) this.restores++;
    if (cluster.leader) this.lastReport = cluster;
    if (cluster.nowMs - (this.cluster?.nowMs ?? 0) >= 1000) this.earlierCluster = this.cluster;
    const contents = session.isRoot ? this.contents : undefined;
    this.cluster = { ...cluster, findings: findingsOf(cluster, this.earlierCluster, contents) };
  }

  private requireLogin(): void {
    this.store.gateway.setLogin(undefined);
    this.isLoginRequired = true;
    this.cluster = undefined;
    this.onChange();
  }
}
