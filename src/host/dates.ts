// Makes `Date` objects for code outside `host`, which may not use the constructor that can read the clock.

export function dateOf(timeMs: number): Date {
  return new Date(timeMs);
}
