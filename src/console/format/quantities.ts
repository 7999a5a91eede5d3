// Numbers, sizes and times as people read them.

/** Those of etcdctl, whose findings the console shows. */
const SIZE_UNITS = ['B', 'kB', 'MB', 'GB', 'TB'];
const UNIT = 1000;
const COUNT = new Intl.NumberFormat('en');

/** `1,204` */
export function countText(count: number): string {
  return COUNT.format(count);
}

/** `1 key`, `1,204 keys` */
export function countOf(count: number, one: string, many = `${one}s`): string {
  return `${countText(count)} ${count === 1 ? one : many}`;
}

/** `312 B`, `1.2 kB` */
export function sizeText(sizeBytes: number): string {
  let size = sizeBytes;
  let unit = 0;
  while (size >= UNIT && unit < SIZE_UNITS.length - 1) {
    size /= UNIT;
    unit += 1;
  }
  const digits = unit === 0 || size >= 10 ? 0 : 1;
  return `${size.toFixed(digits)} ${SIZE_UNITS[unit]}`;
}

/** `42 s`, `3 min`, `5 h 10 min`, `12 d` */
export function durationText(durationMs: number): string {
  const seconds = Math.max(0, Math.round(durationMs / 1000));
  if (seconds < 100) return `${seconds} s`;
  const minutes = Math.round(seconds / 60);
  if (minutes < 100) return `${minutes} min`;
  const hours = Math.floor(minutes / 60);
  if (hours < 48) return minutes % 60 === 0 ? `${hours} h` : `${hours} h ${minutes % 60} min`;
  return `${Math.round(hours / 24)} d`;
}

/** `02:49:12`, in local time. `toLocaleTimeString` would build a formatter for each call. */
export function timeOfDayText(time: Date): string {
  return time.toTimeString().slice(0, 8);
}
