// Assembles and compiles one WebAssembly function, so that SIMD code needs no toolchain or binary file.
// Source: WebAssembly Core Specification 2.0, chapter 5 (binary format).

/** The part of the global WebAssembly object that is used here. It is missing with --jitless. */
declare const WebAssembly: {
  Module: new (bytes: Uint8Array) => object;
  Instance: new (
    module: object,
  ) => { exports: { m: { buffer: ArrayBuffer }; f: WasmFunction['run'] } };
};

export type Instructions = readonly number[];

export interface WasmFunction {
  /** 64 KiB. */
  readonly memory: Uint8Array;
  readonly run: (...parameters: number[]) => void;
}

interface Definition {
  /** They are the first locals, and of type i32. */
  readonly parametersCount: number;
  /** The v128 locals after them. */
  readonly vectorsCount: number;
  readonly body: Instructions;
}

export const VECTOR_BYTES = 16;
const I32 = 0x7f;
const V128 = 0x7b;
const END = 0x0b;

/** A number below 2^20 as three bytes of LEB128, signed or not. */
function leb128(value: number): Instructions {
  return [0x80 | (value & 0x7f), 0x80 | ((value >> 7) & 0x7f), value >> 14];
}

/** Each takes the instructions of its operands, and addresses as a base and a constant offset. */
export const Wasm = {
  constant: (value: number): Instructions => [0x41, ...leb128(value)],
  get: (local: number): Instructions => [0x20, local],
  set: (local: number, value: Instructions): Instructions => [...value, 0x21, local],
  load: (base: Instructions, offset: number): Instructions => [
    ...base,
    ...[0xfd, 0x00, 4],
    ...leb128(offset),
  ],
  store: (base: Instructions, offset: number, value: Instructions): Instructions => [
    ...base,
    ...value,
    ...[0xfd, 0x0b, 4],
    ...leb128(offset),
  ],
  or: (a: Instructions, b: Instructions): Instructions => [...a, ...b, 0xfd, 0x50],
  xor: (a: Instructions, b: Instructions): Instructions => [...a, ...b, 0xfd, 0x51],
  shiftLeft32: (a: Instructions, bits: Instructions): Instructions => [
    ...a,
    ...bits,
    0xfd,
    0xab,
    1,
  ],
  shiftRight32: (a: Instructions, bits: Instructions): Instructions => [
    ...a,
    ...bits,
    0xfd,
    0xad,
    1,
  ],
  add32: (a: Instructions, b: Instructions): Instructions => [...a, ...b, 0xfd, 0xae, 1],
  multiply32: (a: Instructions, b: Instructions): Instructions => [...a, ...b, 0xfd, 0xb5, 1],
  /** Moves an address in a local to the next vector. */
  advance: (local: number): Instructions => [0x20, local, 0x41, VECTOR_BYTES, 0x6a, 0x21, local],
  /** Runs `body` once, and again while `local` is below `end`. */
  loop: (body: Instructions, local: number, end: Instructions): Instructions => [
    ...[0x03, 0x40],
    ...body,
    ...[0x20, local, ...end, 0x49, 0x0d, 0],
    END,
  ],
} as const;

/** Returns undefined without WebAssembly, SIMD, or address space for its memory. */
export function compileWasm(definition: Definition): WasmFunction | undefined {
  try {
    const module = new WebAssembly.Module(moduleBytes(definition));
    const { m, f } = new WebAssembly.Instance(module).exports;
    return { memory: new Uint8Array(m.buffer), run: f };
  } catch {
    return undefined;
  }
}

/** The module exports its memory as `m`, and the function as `f`. */
function moduleBytes({ parametersCount, vectorsCount, body }: Definition): Uint8Array {
  const sized = (bytes: Instructions): Instructions => [...leb128(bytes.length), ...bytes];
  const parameters = new Array<number>(parametersCount).fill(I32);
  const sections = [
    [0x00, 0x61, 0x73, 0x6d, 1, 0, 0, 0], // magic, version
    [1, ...sized([1, 0x60, parametersCount, ...parameters, 0])], // types
    [3, ...sized([1, 0])], // functions
    [5, ...sized([1, 1, 1, 1])], // memories
    [7, ...sized([2, 1, 0x6d, 2, 0, 1, 0x66, 0, 0])], // exports
    [10, ...sized([1, ...sized([1, vectorsCount, V128, ...body, END])])], // code
  ];
  return Uint8Array.from(sections.flat());
}
