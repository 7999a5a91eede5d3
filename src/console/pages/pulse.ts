// How the member that serves this page is, asked every few seconds while the page is seen: one look
// at the corner says whether the trouble is here.

import { type Element, element } from './element.js';
import { type Gateway, isDenied, needsLogin } from '../data/gateway.js';
import type { Header } from '../data/store.js';

export interface StatusMessage extends Header {
  readonly version?: string;
  readonly dbSize?: string;
  readonly dbSizeInUse?: string;
  readonly dbSizeQuota?: string;
  readonly leader?: string;
  readonly raftIndex?: string;
  readonly raftTerm?: string;
  readonly raftAppliedIndex?: string;
  readonly isLearner?: boolean;
  /** Alarms, and that there is no leader. */
  readonly errors?: readonly string[];
}

type Health = 'unknown' | 'well' | 'ill' | 'silent';

const PAUSE_MS = 3000;
const TIMEOUT_MS = 5000;

export class Pulse {
  /** The newest revision that is known of. */
  revision = 0;
  private readonly gateway: Gateway;
  private readonly redraw: () => void;
  private health: Health = 'unknown';
  private words = '';

  constructor(gateway: Gateway, redraw: () => void) {
    this.gateway = gateway;
    this.redraw = redraw;
    void this.beat();
  }

  private async beat(): Promise<void> {
    if (document.visibilityState === 'visible') await this.ask();
    setTimeout(() => void this.beat(), PAUSE_MS);
  }

  async ask(): Promise<void> {
    const before = `${this.health} ${this.words} ${this.revision}`;
    try {
      const signal = AbortSignal.timeout(TIMEOUT_MS);
      const status = await this.gateway.call<StatusMessage>('maintenance/status', {}, signal);
      this.revision = Math.max(this.revision, Number(status.header.revision ?? 0));
      this.words = illness(status);
      this.health = this.words === '' ? 'well' : 'ill';
    } catch (error) {
      const isRefused = needsLogin(error) || isDenied(error);
      this.health = isRefused ? 'unknown' : 'silent';
      this.words = isRefused ? '' : 'Unreachable';
    }
    if (`${this.health} ${this.words} ${this.revision}` !== before) this.redraw();
  }

  view(href: string): Element {
    const { health, words } = this;
    const text = health === 'well' ? 'Healthy' : words;
    return element('a', { class: `pulse ${health}`, href, title: 'Cluster' }, text);
  }
}

/** '' if there is none. */
function illness({ leader = '0', errors = [] }: StatusMessage): string {
  if (leader === '0') return 'No leader';
  const all = errors.join(' ');
  if (/NOSPACE/.test(all)) return 'Database full';
  if (/CORRUPT/.test(all)) return 'Data inconsistent';
  return all === '' ? '' : 'Alarm';
}
