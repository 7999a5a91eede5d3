// The lines between simulated members, one for each direction: how long a message takes, and
// whether it arrives at all. Faults cut lines and heal them; everything else is drawn once a seed.
//
// On an orderly line nothing overtakes, as on a connection; on a loose one everything may, because
// etcd's members talk over several connections at once.

import type { Prng } from '../../host/prng.js';

export interface LinkQuality {
  readonly latencyUsMin: number;
  readonly latencyUsMax: number;
  /** In a thousand bundles of messages. */
  readonly lossesPerMille: number;
  readonly repeatsPerMille: number;
  readonly isOrderly: boolean;
}

export interface Departure {
  readonly nowUs: number;
  readonly mayRepeat: boolean;
}

/** One bundle in so many is caught behind something else. */
const SLOW_ONE_IN = 300;
const SLOW_US_MAX = 80_000;
/** More than a seed ever has. */
const MEMBERS_END = 10_000;

export function drawLinkQuality(config: Prng): LinkQuality {
  const isFar = config.chance(1, 6);
  const isPoor = config.chance(1, 4);
  return {
    latencyUsMin: isFar ? config.between(2000, 15_000) : 50,
    latencyUsMax: isFar ? config.between(15_000, 30_000) : config.between(200, 1500),
    lossesPerMille: isPoor ? config.between(1, 60) : 0,
    repeatsPerMille: isPoor ? config.between(1, 30) : 0,
    isOrderly: config.chance(1, 2),
  };
}

/** Hears of what happens to lines: the network below them, if there is one. */
export interface LinkEvents {
  readonly cut: (from: number, to: number) => void;
  readonly healed: () => void;
}

export class PeerLinks {
  private readonly quality: LinkQuality;
  private readonly events: LinkEvents | undefined;
  private readonly prng: Prng;
  /** Directions that carry nothing, as `from>to`. */
  private readonly cut = new Set<string>();
  /** When the last bundle of an orderly line arrives; a line is a number for both its ends. */
  private readonly arrivesUs = new Map<number, number>();
  /** How many times slower than usual all lines are. */
  slowFactor = 1;

  constructor(quality: LinkQuality, prng: Prng, events?: LinkEvents) {
    this.quality = quality;
    this.events = events;
    this.prng = prng;
  }

  cutOff(from: number, to: number): void {
    this.cut.add(`${from}>${to}`);
    this.events?.cut(from, to);
  }

  healAll(): void {
    this.cut.clear();
    this.events?.healed();
    this.slowFactor = 1;
  }

  carries(from: number, to: number): boolean {
    return this.cut.size === 0 || !this.cut.has(`${from}>${to}`);
  }

  /** When a bundle sent at `nowUs` arrives: once, or never, or twice, if it may. */
  arrivals(from: number, to: number, at: Departure): readonly number[] {
    const { prng, quality } = this;
    const { lossesPerMille, repeatsPerMille } = quality;
    if (!this.carries(from, to)) return [];
    if (lossesPerMille > 0 && prng.chance(lossesPerMille, 1000)) return [];
    const { nowUs, mayRepeat } = at;
    const first = this.arrivalUs(from, to, nowUs);
    const isRepeated = mayRepeat && repeatsPerMille > 0 && prng.chance(repeatsPerMille, 1000);
    return isRepeated ? [first, this.arrivalUs(from, to, nowUs)] : [first];
  }

  private arrivalUs(from: number, to: number, nowUs: number): number {
    const { latencyUsMin, latencyUsMax, isOrderly } = this.quality;
    let latencyUs = this.prng.between(latencyUsMin, latencyUsMax) * this.slowFactor;
    if (this.prng.chance(1, SLOW_ONE_IN)) latencyUs += this.prng.below(SLOW_US_MAX);
    if (!isOrderly) return nowUs + latencyUs;
    const line = from * MEMBERS_END + to;
    const arrivesUs = Math.max(nowUs + latencyUs, this.arrivesUs.get(line) ?? 0);
    this.arrivesUs.set(line, arrivesUs);
    return arrivesUs;
  }
}
