// The Huffman code of HPACK: strings in header blocks, decoded four bits at a time.
//
// The code is canonical: codes of equal length are consecutive numbers in symbol order. So the list
// of lengths says everything, and the tables below are computed from it.
// Decoding walks a table of (tree node × next four bits): the shortest code has five bits,
// so a step yields at most one symbol. A string ends with less than eight one-bits of padding.
// Source: RFC 7541 §5.2 and Appendix B.

const SYMBOLS = 257;
const END_OF_STRING = 256;

/** Bits of the code of each symbol: bytes 0 to 255, then the end of string. */
// biome-ignore format: the rows are 32 symbols each
const CODE_BITS = [
  13,23,28,28,28,28,28,28,28,24,30,28,28,30,28,28,28,28,28,28,28,28,30,28,28,28,28,28,28,28,28,28,
  6,10,10,12,13,6,8,11,10,10,8,11,8,6,6,6,5,5,5,6,6,6,6,6,6,6,7,8,15,6,12,10,
  13,6,7,7,7,7,7,7,7,7,7,7,7,7,7,7,7,7,7,7,7,7,7,7,8,7,8,13,19,13,14,6,
  15,5,6,5,6,5,6,6,6,5,7,7,6,6,6,5,6,7,6,5,5,6,7,7,7,7,7,15,11,14,13,28,
  20,22,20,20,22,22,22,23,22,23,23,23,23,23,24,23,24,24,22,23,24,23,23,23,23,21,22,23,22,23,23,24,
  22,21,20,22,22,23,23,21,23,22,22,24,21,22,23,23,21,21,22,21,23,22,23,23,20,22,22,22,23,22,22,23,
  26,26,20,19,22,23,22,25,26,26,26,27,27,26,24,25,19,21,26,27,27,26,27,24,21,21,26,26,28,27,27,27,
  20,24,20,21,22,21,21,23,22,22,25,25,24,24,26,23,26,27,26,26,27,27,27,27,27,28,27,27,27,27,27,26,
  30,
];

const { codes: CODES, children: CHILDREN } = canonicalCode();

/** A step: the next node, EMITS if a symbol is complete (it is in bits 16 up). -1: no such code. */
const EMITS = 0x100;
/** 0: not computed yet. Computing all steps in advance would cost a short program 5 ms. */
const STEPS = new Int32Array((SYMBOLS - 1) * 16);
const MAY_END = paddingNodes();

/**
 * Decodes bytes [start, end) into `target`, which must hold 8/5 of them. Returns how many bytes
 * were written, or -1 if the input is no Huffman string.
 */
export function decodeHuffman(
  bytes: Uint8Array,
  start: number,
  end: number,
  target: Uint8Array,
): number {
  let node = 0;
  let at = 0;
  for (let i = start; i < end; i++) {
    const byte = bytes[i] as number;
    const high = (node << 4) | (byte >> 4);
    let step = STEPS[high] || computeStep(high);
    if (step < 0) return -1;
    if ((step & EMITS) !== 0) target[at++] = step >> 16;
    const low = ((step & 0xff) << 4) | (byte & 15);
    step = STEPS[low] || computeStep(low);
    if (step < 0) return -1;
    if ((step & EMITS) !== 0) target[at++] = step >> 16;
    node = step & 0xff;
  }
  return MAY_END[node] === 1 ? at : -1;
}

/** Bytes that a latin1 string takes when encoded. */
export function huffmanLength(text: string): number {
  let bits = 0;
  for (let i = 0; i < text.length; i++) bits += CODE_BITS[text.charCodeAt(i)] as number;
  return (bits + 7) >> 3;
}

/** Writes a latin1 string at `at`; returns the position behind it. */
export function encodeHuffman(text: string, target: Uint8Array, at: number): number {
  let held = 0;
  let heldBits = 0;
  for (let i = 0; i < text.length; i++) {
    const symbol = text.charCodeAt(i);
    let code = CODES[symbol] as number;
    let bits = CODE_BITS[symbol] as number;
    // At most 7 bits are held, so 16 more always fit into 32.
    if (bits > 16) {
      const high = code >>> 16;
      held = (held << (bits - 16)) | high;
      heldBits += bits - 16;
      for (; heldBits >= 8; heldBits -= 8) target[at++] = (held >> (heldBits - 8)) & 0xff;
      code &= 0xffff;
      bits = 16;
    }
    held = (held << bits) | code;
    heldBits += bits;
    for (; heldBits >= 8; heldBits -= 8) target[at++] = (held >> (heldBits - 8)) & 0xff;
    held &= (1 << heldBits) - 1;
  }
  if (heldBits > 0) target[at++] = ((held << (8 - heldBits)) | (0xff >> heldBits)) & 0xff;
  return at;
}

/**
 * The code of each symbol, and the code as a binary tree. The children of a node are at 2 × node and
 * after it: inner nodes count from 0 (the root), leaves are -2 - symbol. Each level of a canonical
 * code has its leaves first.
 */
function canonicalCode(): { codes: Int32Array; children: number[] } {
  const codes = new Int32Array(SYMBOLS);
  const children: number[] = [];
  let innerCount = 1;
  for (let bits = 1, code = 0; bits <= 30; bits++, code <<= 1) {
    const levelEnd = 2 * innerCount;
    for (let at = CODE_BITS.indexOf(bits); at >= 0; at = CODE_BITS.indexOf(bits, at + 1)) {
      codes[at] = code++;
      children.push(-2 - at);
    }
    while (children.length < levelEnd) children.push(innerCount++);
  }
  return { codes, children };
}

function computeStep(index: number): number {
  let node = index >> 4;
  let emitted = 0;
  for (let bit = 3; bit >= 0 && node >= 0; bit--) {
    node = CHILDREN[2 * node + ((index >> bit) & 1)];
    if (node <= -2 && node !== -2 - END_OF_STRING) {
      emitted = EMITS | ((-2 - node) << 16);
      node = 0;
    }
  }
  STEPS[index] = node < 0 ? -1 : node | emitted;
  return STEPS[index];
}

/** Padding is the beginning of the end-of-string code: up to seven ones from the root. */
function paddingNodes(): Uint8Array {
  const mayEnd = new Uint8Array(SYMBOLS - 1);
  for (let ones = 0, node = 0; ones < 8; ones++, node = CHILDREN[2 * node + 1]) mayEnd[node] = 1;
  return mayEnd;
}
