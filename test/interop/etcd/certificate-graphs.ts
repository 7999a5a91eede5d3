// Generates certificate graphs from a seed: a few CAs that sign each other, a leaf, and the subsets
// and orders of them that are trusted and presented. Each graph stresses one or two features, so
// that one defect does not hide the others.

import { createHash } from 'node:crypto';
import { encodeDer, encodeObjectId } from '../../../src/base/der.js';
import {
  bytes,
  CA,
  extension,
  type Fields,
  issue,
  newKeys,
  type Party,
  party,
  sequence,
  TRUE,
  text,
} from '../../doubles/certificate-builder.js';

export interface Graph {
  readonly features: readonly string[];
  readonly trusted: readonly Uint8Array[];
  /** Leaf first. */
  readonly presented: readonly Uint8Array[];
  readonly leaf: Party;
}

const FEATURES = [
  ...['shape', 'shape', 'names', 'names', 'names', 'usages', 'validity', 'algorithms'],
  ...['issuers', 'policies', 'policies', 'syntax'],
];
const COMMON_KEYS = ['P-256', 'P-256', 'P-256', 'P-256', 'rsa', 'rsa', 'ed25519'].map(newKeys);
const RARE_KEYS = [
  'P-224',
  'P-384',
  'P-521',
  'ed448',
  'secp256k1',
  'brainpoolP256r1',
  'rsa-pss',
].map(newKeys);
const LEAF_KEYS = ['P-256', 'rsa', 'ed25519'].map(newKeys);

const DOMAINS = ['a.test', 'db.a.test', 'DB.A.test', 'xa.test', 'b.test', '*.a.test', '*.test'];
const ODD_DOMAINS = ['', 'a.test.', '.a.test', 'a..test', 'a b.test', 'x.a.test:80', 'u@x.a.test'];
const BASES = ['a.test', 'a.test', '.a.test', 'A.TEST', 'db.a.test', 'test', 'b.test', ''];
const URIS = [
  ...['spiffe://%/x', 'https://%:8443/x', 'https://user@%', 'https://u:p@%:1?q#f', '//%'],
  ...['urn:uuid:%', 'mailto:u@%', 'x://%:', 'x://%:port', 'x://%:1:2', 'https://%:1:2', '%'],
  ...['https://10.0.0.1/%', 'https://[::1]:1/%', 'x:///%', 'x://a.test@%', 'x://a b@%', ':%'],
];
const MAILBOXES = ['u@%', 'u@%', 'U@%', '"u"@%', '"a b"@%', 'u..v@%', '\\u@%', 'u@v@%', '%'];
const ADDRESSES = [[10, 0, 0, 1], [10, 1, 0, 1], [127, 0, 0, 1], Array(16).fill(1), [1, 2, 3]];
const RANGES = [
  [10, 0, 0, 0, 255, 0, 0, 0],
  [10, 0, 0, 0, 255, 254, 0, 0],
  [10, 0, 0, 0, 255, 255, 0, 0],
  Array(8).fill(0),
  Array(32).fill(0),
  [10, 0, 0, 0, 255, 0, 255, 0],
];
const OTHER_NAME = encodeDer(0xa0, encodeObjectId('1.2.3'), encodeDer(0xa0, text(0x0c, 'x')));
const USAGES = ['1.3.6.1.5.5.7.3.1', '1.3.6.1.5.5.7.3.2', '1.3.6.1.5.5.7.3.3', '2.5.29.37.0'];
const POLICIES = ['1.2.3.1', '1.2.3.2', '2.5.29.32.0'];
const TIMES = [
  ...['00400101000000Z', '00010101000000Z', '99991231235959Z', '491231235959Z', '500101000000Z'],
  ...['210101000000Z', '490101240000Z', '490101000000+0100', '490230000000Z', '21000101000000.5Z'],
];
const ODD_EXTENSIONS = [
  extension('1.2.3.4', bytes(0x05), true),
  extension('1.2.3.4', bytes(0x05)),
  extension('2.5.29.17', sequence(OTHER_NAME), true),
  extension('2.5.29.17', sequence()),
  extension('2.5.29.30', sequence()),
  extension('2.5.29.31', sequence(), true),
  extension('2.5.29.31', sequence(bytes(0x05))),
  extension('2.5.29.14', bytes(0x04, 1), true),
  extension('2.5.29.35', sequence(), true),
  extension('2.5.29.37', bytes(0x05)),
  extension('2.5.29.15', bytes(0x05)),
  extension('1.3.6.1.5.5.7.1.1', sequence(), true),
  CA,
];

export function generateGraph(seed: string): Graph {
  return new Generator(seed).graph();
}

class Generator {
  private readonly seed: string;
  private readonly features: readonly string[];
  private readonly keyIdShare: number;
  private draws = 0;

  constructor(seed: string) {
    this.seed = seed;
    this.features = this.some(() => this.pick(FEATURES), 2);
    this.keyIdShare = this.pick([0, 0.5, 1]);
  }

  graph(): Graph {
    const keys = this.shuffle(COMMON_KEYS);
    const cas = this.some((i) => {
      const name = this.has('shape', 0.6) ? 'ca' : `ca ${i}`;
      const own = this.has('algorithms', 0.3) ? this.pick(RARE_KEYS) : keys[i];
      return this.has('syntax', 0.1)
        ? party(`${name}${this.pick([...'_*'])}`, own, 0x13)
        : party(name, own);
    }, 4);
    const [root, ...intermediates] = cas.map((ca, i) => this.issue(ca, cas[i - 1] ?? ca, true));
    // Cross-signed and self-signed copies, which form cycles.
    const copy = () => this.issue(this.pick(cas), this.pick(cas), true);
    const copies = this.has('shape', 1) || this.chance(0.2) ? this.some(copy, 8) : [];
    const leaf = party(this.has('shape', 0.1) ? 'ca' : 'leaf', this.pick(LEAF_KEYS));
    const own = this.issue(leaf, this.has('shape', 0.05) ? leaf : (cas.at(-1) as Party), false);
    const subset = (ders: readonly (Uint8Array | undefined)[], share: number) =>
      ders.filter((der): der is Uint8Array => der !== undefined && this.chance(share));
    const trusted = [
      ...subset([root], this.has('shape', 1) ? 0.6 : 1),
      ...subset(copies, 0.3),
      ...subset([...intermediates, own], 0.05),
    ];
    const sent = [
      ...subset(intermediates, this.has('shape', 1) ? 0.8 : 1),
      ...subset([root, ...copies], 0.6),
      ...subset([own, ...intermediates], 0.05),
    ];
    const presented = [own, ...this.shuffle(sent)];
    return { features: this.features, trusted: this.shuffle(trusted), presented, leaf };
  }

  private issue(subject: Party, issuer: Party, isCa: boolean): Uint8Array {
    const extensions = [
      ...(isCa ? this.issuerExtensions() : []),
      ...this.keyIds(subject, issuer),
      ...(this.has('names', isCa ? 0.1 : 1) ? [this.names()] : []),
      ...(isCa && this.has('names', 0.5) ? [this.constraints()] : []),
      ...(this.has('usages', 0.6) ? [this.ids('2.5.29.37', USAGES, encodeObjectId)] : []),
      ...this.policies(),
      ...(this.has('syntax', 0.2) ? [this.pick(ODD_EXTENSIONS)] : []),
    ];
    const fields: Fields = {
      ...(this.has('validity', 0.2) && { notBefore: this.pick(TIMES) }),
      ...(this.has('validity', 0.3) && { notAfter: this.pick(TIMES) }),
      ...(this.has('syntax', 0.2) && { serial: this.pick([[0], [0x80], [0, 0x80], [0xff, 1]]) }),
      ...(this.has('issuers', 0.15) && { version: this.pick([1, 2, 4]) }),
      ...(this.has('algorithms', 0.3) && { hash: this.pick(['sha1', 'sha384'] as const) }),
      ...(this.has('algorithms', 0.5) && { pssSaltBytes: this.pick([32, 32, 48]) }),
    };
    const signer = this.has('shape', 0.05) ? { ...issuer, keys: this.pick(COMMON_KEYS) } : issuer;
    return issue(subject, signer, { ...fields, extensions });
  }

  private issuerExtensions(): Uint8Array[] {
    const limit = bytes(0x02, this.pick([0, 1, 2, 0xff]));
    const basic = this.pick([[TRUE, limit], [TRUE, limit], [TRUE, limit], [], [limit], undefined]);
    const usage = this.pick([[2, 0x04], [1, 0x06], [7, 0x80], [0], [7, 0, 0x80]]);
    return [
      ...((this.has('issuers', 0.4)
        ? basic && [extension('2.5.29.19', sequence(...basic))]
        : [CA]) ?? []),
      ...(this.has('issuers', 0.3) ? [extension('2.5.29.15', bytes(0x03, ...usage), true)] : []),
    ];
  }

  private keyIds(subject: Party, issuer: Party): Uint8Array[] {
    const id = (tag: number, { keys }: Party) =>
      bytes(tag, this.has('shape', 0.1) ? 99 : COMMON_KEYS.indexOf(keys) + 1);
    return [
      extension('2.5.29.14', id(0x04, subject)),
      extension('2.5.29.35', sequence(id(0x80, issuer))),
    ].filter(() => this.chance(this.keyIdShare));
  }

  private names(): Uint8Array {
    const domain = () => this.pick(this.chance(0.15) ? ODD_DOMAINS : DOMAINS);
    const name = () =>
      this.pick([
        text(0x82, domain()),
        text(0x86, this.pick(URIS).replace('%', domain())),
        text(0x86, this.pick(URIS.slice(0, 6)).replace('%', domain())),
        text(0x81, this.pick(MAILBOXES).replace('%', domain())),
        bytes(0x87, ...this.pick(ADDRESSES)),
        OTHER_NAME,
      ]);
    return extension('2.5.29.17', sequence(...this.some(name, 2)), this.chance(0.2));
  }

  private constraints(): Uint8Array {
    const isCritical = this.chance(0.5);
    const domain = () => this.pick(this.chance(0.05) ? ODD_DOMAINS : BASES);
    // Unlike Go, etcd-ts enforces a directory name constraint that is not critical.
    const other = isCritical && this.chance(0.5) ? encodeDer(0xa4, sequence()) : OTHER_NAME;
    const base = () =>
      this.pick([
        text(0x82, domain()),
        text(0x86, domain()),
        text(0x81, this.pick(['', '', 'u@']) + domain()),
        this.chance(0.3) ? other : bytes(0x87, ...this.pick(RANGES)),
      ]);
    const lists = this.pick([[0xa0], [0xa1], [0xa0, 0xa1]]).map((tag) =>
      encodeDer(tag, ...this.some(() => sequence(base()), 3)),
    );
    return extension('2.5.29.30', sequence(...lists), isCritical);
  }

  private policies(): Uint8Array[] {
    const count = (tag: number) => bytes(tag, this.pick([0, 0, 1, 2, 3]));
    const policy = () =>
      encodeObjectId(this.pick(this.chance(0.9) ? POLICIES.slice(0, 2) : POLICIES));
    const asserted = (id: string) => sequence(encodeObjectId(id));
    const limits = () => this.pick([[0x80], [0x80], [0x81], [0x80, 0x81]]).map(count);
    const mappings = () => this.some(() => sequence(policy(), policy()), 2);
    return [
      ...(this.has('policies', 0.9) ? [this.ids('2.5.29.32', POLICIES, asserted)] : []),
      ...(this.has('policies', 0.6) ? [extension('2.5.29.36', sequence(...limits()))] : []),
      ...(this.has('policies', 0.4) ? [extension('2.5.29.33', sequence(...mappings()))] : []),
      ...(this.has('policies', 0.3) ? [extension('2.5.29.54', count(0x02))] : []),
    ];
  }

  private ids(id: string, all: readonly string[], encode: (id: string) => Uint8Array): Uint8Array {
    return extension(id, sequence(...all.filter(() => this.chance(0.45)).map(encode)));
  }

  private has(feature: string, share: number): boolean {
    return this.features.includes(feature) && this.chance(share);
  }

  private random(): number {
    this.draws += 1;
    const digest = createHash('sha256').update(`${this.seed} ${this.draws}`).digest();
    return digest.readUInt32BE() / 2 ** 32;
  }

  private chance(share: number): boolean {
    return this.random() < share;
  }

  private pick<T>(values: readonly T[]): T {
    return values[Math.floor(this.random() * values.length)] as T;
  }

  /** From one to `most` values. */
  private some<T>(make: (index: number) => T, most: number): T[] {
    return Array.from({ length: 1 + Math.floor(this.random() * most) }, (_, i) => make(i));
  }

  private shuffle<T>(values: readonly T[]): T[] {
    const ranked = values.map((value) => ({ value, rank: this.random() }));
    return ranked.sort((a, b) => a.rank - b.rank).map(({ value }) => value);
  }
}
