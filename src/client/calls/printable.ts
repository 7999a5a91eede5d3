// Makes results readable in `JSON.stringify`, which rejects bigints, and in `console.log`.

/** `console.log` shows the JSON form instead of bytes, connections and credentials. */
export abstract class Printable {
  abstract toJSON(): object;

  [Symbol.for('nodejs.util.inspect.custom')](): object {
    return this.toJSON();
  }
}

/** Adds a non-enumerable `toJSON` that writes the record's bigints as decimal strings. */
export function withJson<Fields extends object>(record: Fields): Fields {
  const value = (): object =>
    Object.fromEntries(
      Object.entries(record).map(([name, field]) => [
        name,
        typeof field === 'bigint' ? String(field) : field,
      ]),
    );
  return Object.defineProperty(record, 'toJSON', { value });
}

/** Hides fields that lead to credentials from `console.dir` and from loggers that walk objects. */
export function conceal(object: object, ...names: readonly string[]): void {
  for (const name of names) Object.defineProperty(object, name, { enumerable: false });
}
