// The fields of a protobuf message whose description is not known, or known elsewhere.

export interface ProtobufField {
  readonly number: number;
  /** A number as it lies there, signed as int64; or text, bytes, a message. */
  readonly value: bigint | Uint8Array;
}

const VARINT = 0;
const FIXED_64 = 1;
const BYTES = 2;
const FIXED_32 = 5;

/** undefined: it is no message. */
export function protobufFields(bytes: Uint8Array): ProtobufField[] | undefined {
  const fields: ProtobufField[] = [];
  const reader = new Reader(bytes);
  while (!reader.isAtEnd()) {
    const tag = Number(reader.varint());
    const number = Math.floor(tag / 8);
    const value = reader.value(tag % 8);
    if (number === 0 || value === undefined) return undefined;
    fields.push({ number, value });
  }
  return fields;
}

class Reader {
  private readonly bytes: Uint8Array;
  private at = 0;
  private isBroken = false;

  constructor(bytes: Uint8Array) {
    this.bytes = bytes;
  }

  isAtEnd(): boolean {
    return this.at >= this.bytes.length;
  }

  value(wireType: number): bigint | Uint8Array | undefined {
    const value = this.read(wireType);
    return this.isBroken ? undefined : value;
  }

  private read(wireType: number): bigint | Uint8Array | undefined {
    if (wireType === VARINT) return BigInt.asIntN(64, this.varint());
    if (wireType === BYTES) return this.take(Number(this.varint()));
    if (wireType === FIXED_64) return littleEndian(this.take(8));
    return wireType === FIXED_32 ? littleEndian(this.take(4)) : undefined;
  }

  varint(): bigint {
    let value = 0n;
    for (let shift = 0n; shift < 70n; shift += 7n) {
      const byte = this.bytes[this.at++];
      if (byte === undefined) break;
      value |= BigInt(byte & 0x7f) << shift;
      if (byte < 0x80) return value;
    }
    this.isBroken = true;
    return 0n;
  }

  private take(count: number): Uint8Array {
    const part = this.bytes.subarray(this.at, this.at + count);
    if (part.length < count) this.isBroken = true;
    this.at += count;
    return part;
  }
}

function littleEndian(bytes: Uint8Array): bigint {
  return bytes.reduceRight((value, byte) => (value << 8n) | BigInt(byte), 0n);
}
