// The body of the 503 with which a member announces that it is about to begin a cluster.
//
// Members of different releases compare these, so the bytes are a wire format although they read as a sentence.

/** Earlier releases omit the last fields. */
export interface StartAnnouncement {
  /** Only members with the same scope compete: the cluster ID for a forced start, and otherwise `0`. */
  readonly scope: string;
  readonly term: number;
  readonly index: number;
  readonly revision: number | undefined;
  /** Decides between equal positions. */
  readonly id: bigint | undefined;
  /** Of the log that `term` and `index` refer to. Empty for a snapshot file. */
  readonly clusterId: string | undefined;
}

const ANNOUNCEMENT = /^the member is forcing a new cluster (\w+) at (\S+)\n$/;

export function encodeAnnouncement(announcement: StartAnnouncement): string {
  const { scope, term, index, revision, id, clusterId } = announcement;
  const fields = [term, index, revision, id, clusterId].filter((field) => field !== undefined);
  return `the member is forcing a new cluster ${scope} at ${fields.join('/')}\n`;
}

/** Undefined for any other text. Fields that a later release appends are ignored. */
export function parseAnnouncement(text: string): StartAnnouncement | undefined {
  const [, scope, list = ''] = ANNOUNCEMENT.exec(text) ?? [];
  const fields = list.split('/');
  const numbers = fields.slice(0, 4);
  if (numbers.length < 2 || !numbers.every((field) => /^\d+$/.test(field))) return undefined;
  const [term, index, revision] = numbers.map(Number);
  const id = numbers[3] === undefined ? undefined : BigInt(numbers[3]);
  return { scope, term, index, revision, id, clusterId: fields[4] };
}
