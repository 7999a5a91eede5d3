// Adds up the counts of a block of seeds.

import { MISTAKES } from './mistakes.js';
import { OPTIONS, SIZE_MAX } from './setting.js';
import { PROCEDURES } from './procedures/catalog.js';

/** From this many seeds, every procedure, mistake and setting must have run. */
export const COVERING_SEEDS = 200;

const SIZES = Array.from({ length: SIZE_MAX }, (_, index) => `size ${index + 1}`);
const REQUIRED: readonly string[] = [
  ...Object.keys(PROCEDURES).map((name) => `procedure: ${name}`),
  ...Object.keys(MISTAKES).map((name) => `mistake: ${name}`),
  ...[...SIZES, ...Object.keys(OPTIONS)].map((name) => `setting: ${name}`),
];

export class Report {
  /** By "GROUP: NAME". */
  private readonly counts: Map<string, number>;

  constructor(required = REQUIRED) {
    this.counts = new Map(required.map((name) => [name, 0]));
  }

  add(counts: ReadonlyMap<string, number>): void {
    for (const [name, count] of counts) this.counts.set(name, (this.counts.get(name) ?? 0) + count);
  }

  neverRun(): string[] {
    return REQUIRED.filter((name) => this.counts.get(name) === 0);
  }

  lines(): string[] {
    const groups = new Map<string, string[]>();
    for (const [label, count] of this.counts) {
      const [group, name] = label.split(/: (.*)/);
      groups.set(group, [...(groups.get(group) ?? []), `${String(count).padStart(7)}  ${name}`]);
    }
    return [...groups].flatMap(([group, lines]) => [group, ...lines]);
  }
}
