// The properties that judge every run. advice.ts has the rest of the third.

import { isDeepStrictEqual } from 'node:util';
import type { Host } from '../stories/stage.js';
import { type Fleet, LATE_WRITES, type View } from './fleet.js';
import { PRODUCTION } from './procedures.js';
import { Watcher } from './watcher.js';

export type Kind =
  | 'stopped a cluster'
  | "moved another member's data"
  | 'older data continues'
  | 'no single true step'
  | 'two clusters serve'
  | 'not healthy'
  | 'watcher missed events';

function isSameCluster(one: View, other: View): boolean {
  return one.clusterId === other.clusterId && String(one.voters) === String(other.voters);
}

function isProduction({ host, data }: View): boolean {
  return PRODUCTION.includes(host.name) && data.staging === undefined;
}

export class Judge {
  readonly violations = new Map<Kind, string>();
  /** The hosts whose directory the operator has recovered or forced. */
  readonly named = new Set<Host>();
  views: readonly View[] = [];
  private readonly fleet: Fleet;
  private readonly watcher = new Watcher();

  constructor(fleet: Fleet) {
    this.fleet = fleet;
  }

  /** The members that production's clients use: the largest cluster on its hosts. */
  get production(): View[] {
    const own = this.views.filter(isProduction);
    const clusters = own.map((view) => own.filter((other) => isSameCluster(view, other)));
    return clusters.sort((a, b) => b.length - a.length)[0] ?? [];
  }

  report(kind: Kind, detail: string): void {
    this.fleet.trace(`! ${kind}: ${detail}`);
    if (!this.violations.has(kind)) this.violations.set(kind, detail);
  }

  /** Property 1. */
  async afterStep(): Promise<void> {
    const { fleet, views: before } = this;
    // A member that is told of its removal exits after a second.
    await fleet.stage.site.sleep(1500);
    this.views = await fleet.views();
    for (const view of before) {
      const left = before.filter((one) => isSameCluster(view, one) && !fleet.touched.has(one.host));
      const isNamed = [...this.named].some(({ peerUrl }) => view.voters.includes(peerUrl));
      const mustServe = left.includes(view) && 2 * left.length > view.voters.length && !isNamed;
      if (mustServe && !this.views.some(({ host }) => host === view.host))
        this.report('stopped a cluster', `${view.host.name} no longer serves`);
    }
    fleet.touched.clear();
    this.named.clear();
    const [used] = this.production;
    const other = this.views.find((view) => isProduction(view) && !isSameCluster(used, view));
    if (other) this.report('two clusters serve', `on ${used.host.name} and ${other.host.name}`);
    if (used !== undefined) await this.watcher.resume(fleet, used);
  }

  async atEnd(checksWatcher: boolean): Promise<void> {
    // The first may only list again.
    for (let count = 0; count < 2; count++) await this.afterStep();
    this.views = await this.fleet.views();
    const { production, views } = this;
    const [used] = production;
    const serving = views.filter((view) => used && isSameCluster(used, view));
    const isEqual = serving.every(({ data }) => isDeepStrictEqual(data, used.data));
    if (production.length < PRODUCTION.length || serving.length < used.voters.length || !isEqual)
      this.report(
        'not healthy',
        `only [${serving.map(({ host }) => host.name)}] serve one history`,
      );
    if (used === undefined) return;
    if (used.data.late !== String(LATE_WRITES))
      this.report('older data continues', `${used.host.name} lacks the last ${LATE_WRITES} writes`);
    if (checksWatcher && !isDeepStrictEqual(this.watcher.data, used.data))
      this.report('watcher missed events', `its cache differs from ${used.host.name}`);
  }
}
