// Reads the Prometheus text format, as Go etcd and etcd-ts serve it on /metrics.

export interface Sample {
  /** Values keep their escape sequences. */
  readonly labels: Readonly<Record<string, string>>;
  readonly value: number;
}

export class Metrics {
  private readonly byName = new Map<string, Sample[]>();

  /** Skips every line that is not a sample. */
  constructor(text: string) {
    for (const [, name, pairs = '', number] of text.matchAll(/^(\w+)(\{.*\})? (\S+)$/gm)) {
      const matches = pairs.matchAll(/[{,](\w+)="((?:[^"\\]|\\.)*)"/g);
      const labels = Object.fromEntries(Array.from(matches, ([, label, value]) => [label, value]));
      const samples = this.byName.get(name) ?? [];
      samples.push({ labels, value: Number(number.replace('Inf', 'Infinity')) });
      this.byName.set(name, samples);
    }
  }

  samples(name: string): readonly Sample[] {
    return this.byName.get(name) ?? [];
  }

  value(name: string): number | undefined {
    return this.samples(name)[0]?.value;
  }

  /** The labels of the series that are not zero. */
  active(name: string): Sample['labels'][] {
    return this.samples(name).flatMap(({ labels, value }) => (value > 0 ? [labels] : []));
  }

  /** The largest bucket bound that this quantile of a histogram is known to exceed, or 0; optionally since `earlier`. */
  quantileAbove(name: string, quantile: number, earlier?: Metrics): number {
    const before = earlier?.samples(`${name}_bucket`);
    const rank =
      quantile * ((this.value(`${name}_count`) ?? 0) - (earlier?.value(`${name}_count`) ?? 0));
    const below = this.samples(`${name}_bucket`).filter(
      ({ value }, at) => value - (before?.[at]?.value ?? 0) < rank,
    );
    return Math.max(0, ...below.map(({ labels }) => Number(labels.le)));
  }
}
