// Header lists as they leave and enter HPACK: names and values as latin1 strings, side by side.
//
// A received list is immutable and may be shared by many requests: HpackDecoder hands out the same
// object again when a client repeats a header block. What a reader derives from it (method,
// deadline, encoding) is kept in `memo`, so a repeated block is not looked at twice.

export class HeaderList {
  /** name, value, name, value, … in order of arrival. */
  readonly fields: readonly string[];
  /** As HTTP/2 counts it: names, values, and 32 for each field. */
  readonly sizeBytes: number;
  /**
   * 'too-large': over the limit, fields are cut. 'malformed': breaks a rule of RFC 9113 §8.2 or
   * §8.3 (upper case, control characters, misplaced pseudo-header).
   */
  readonly problem: 'none' | 'too-large' | 'malformed';
  /** What the owner of the connection derived from this list; unset at first. */
  memo: unknown = undefined;

  constructor(
    fields: readonly string[],
    sizeBytes: number,
    problem: 'none' | 'too-large' | 'malformed',
  ) {
    this.fields = fields;
    this.sizeBytes = sizeBytes;
    this.problem = problem;
  }

  /** The first value of a field. */
  get(name: string): string | undefined {
    return fieldValue(this.fields, name);
  }

  getAll(name: string): string[] {
    return fieldValues(this.fields, name);
  }
}

/** The first value of `name` in a list of name, value, name, value, … */
export function fieldValue(fields: readonly string[], name: string): string | undefined {
  for (let i = 0; i < fields.length; i += 2) if (fields[i] === name) return fields[i + 1];
  return undefined;
}

export function fieldValues(fields: readonly string[], name: string): string[] {
  const values: string[] = [];
  // Every name has its value behind it.
  for (let i = 0; i < fields.length; i += 2) {
    if (fields[i] === name) values.push(fields[i + 1] as string);
  }
  return values;
}

/**
 * Headers on their way out. `isShared`: the same object will be sent again and again, so its block
 * is worth remembering, and its fields a place in the dynamic table.
 */
export interface OutgoingHeaders {
  readonly fields: readonly string[];
  readonly isShared: boolean;
}

const PSEUDO_BITS: Readonly<Record<string, number>> = {
  ':method': 1,
  ':path': 2,
  ':scheme': 4,
  ':authority': 8,
  ':protocol': 16,
  ':status': 32,
};

/** Says whether one more field keeps the rules; fed in order, one checker for each list. */
export class FieldRules {
  private sawRegular = false;
  private pseudoSeen = 0;

  accept(name: string, value: string): boolean {
    if (!isFieldValue(value)) return false;
    if (name.charCodeAt(0) !== 0x3a) {
      this.sawRegular = true;
      return isFieldName(name);
    }
    const bit = PSEUDO_BITS[name];
    if (bit === undefined || this.sawRegular || (this.pseudoSeen & bit) !== 0) return false;
    this.pseudoSeen |= bit;
    // A request's and the response's pseudo-headers do not mix.
    return this.pseudoSeen < 32 || this.pseudoSeen === 32;
  }
}

/** A token of RFC 9110 §5.6.2 without upper-case letters. */
function isFieldName(name: string): boolean {
  if (name.length === 0) return false;
  for (let i = 0; i < name.length; i++) {
    const code = name.charCodeAt(i);
    if (code >= 128 || NAME_CHARACTERS[code] === 0) return false;
  }
  return true;
}

export function isFieldValue(value: string): boolean {
  for (let i = 0; i < value.length; i++) {
    const code = value.charCodeAt(i);
    if (code < 32 ? code !== 9 : code === 127) return false;
  }
  return true;
}

const NAME_CHARACTERS = nameCharacters();

function nameCharacters(): Uint8Array {
  const table = new Uint8Array(128);
  const allowed = "abcdefghijklmnopqrstuvwxyz0123456789!#$%&'*+-.^_`|~";
  for (let i = 0; i < allowed.length; i++) table[allowed.charCodeAt(i)] = 1;
  return table;
}
