// Converts between Unix time and RFC 3339 text. It does not read the clock.

const TIME =
  /^(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d)(:\d\d)?(?:[.,](\d+))? ?(Z|UTC|[+-]\d\d(?::?\d\d)?)?$/;

export function timeText(timeMs: number): string {
  return new Date(timeMs).toISOString();
}

/** Returns milliseconds, or what is wrong with the text. */
export function parseTime(text: string): number | string {
  const invalid = 'is not a valid time such as 2026-01-31T14:05:00Z';
  const match = TIME.exec(text.trim().toUpperCase());
  if (match === null || (match[4] !== undefined && match[3] === undefined)) return invalid;
  const [, date, minutes, seconds = ':00', fraction = '', zone] = match;
  if (zone === undefined) return 'has no time zone; append Z for UTC, or an offset such as +02:00';
  const local = `${date}T${minutes}${seconds}.${fraction.padEnd(3, '0').slice(0, 3)}`;
  const offset = /\d/.test(zone) ? `${zone.slice(0, 3)}:${zone.slice(3).slice(-2) || '00'}` : 'Z';
  const timeMs = Date.parse(local + offset);
  // Date.parse turns February 30 into March 2.
  return Number.isNaN(timeMs) || timeText(Date.parse(`${local}Z`)) !== `${local}Z`
    ? invalid
    : timeMs;
}
