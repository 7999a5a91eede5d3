// `make-mirror`: copies keys to another cluster, and then each change as it happens.
//
//   all keys at one revision, page by page ─► watch from the next revision on, for ever
//
// What one transaction changed at the source is one transaction at the destination, unless that
// takes fewer operations. Leases stay behind. With --rev only what came since is copied.
// Source: etcd etcdctl/ctlv3/command/make_mirror_command.go, client/v3/mirror.

import { EMPTY_BYTES } from '../../../base/bytes.js';
import type { Client } from '../../../client/client.js';
import { type Event, EventType } from '../../../wire/gen/mvccpb.js';
import {
  newDeleteRangeRequest,
  newPutRequest,
  newRequestOp,
  type RequestOp,
} from '../../../wire/gen/etcdserverpb.js';
import { badArguments, ExitCode, Failure } from '../../command/failure.js';
import { bytesOf } from '../../command/go-text.js';
import { type Invocation, UNLIMITED } from '../invocation.js';
import { prefixRange } from '../key-range.js';

const PAGE_KEYS = 1000;
/** Puts under way at once while all keys are copied: their order does not matter. */
const PUTS_AT_ONCE = 64;
const COUNT_EACH_MS = 30_000;

export async function makeMirror(call: Invocation): Promise<void> {
  const [destination, ...more] = call.operands;
  if (destination === undefined || more.length > 0) {
    throw badArguments('make-mirror takes one destination argument');
  }
  const { flags } = call;
  const prefix = bytesOf(flags.text('prefix'));
  const destinationPrefix = bytesOf(flags.text('dest-prefix'));
  if (flags.boolean('no-dest-prefix') && destinationPrefix !== '') {
    throw badArguments(
      '`--dest-prefix` and `--no-dest-prefix` cannot be set at the same time, choose one',
    );
  }
  const isSame = !flags.boolean('no-dest-prefix') && destinationPrefix === '';
  const to = await call.connectDestination(destination);
  const from = await call.connect(undefined);
  const mirror = new Mirror({
    ...{ from, to, prefix, operationsMax: flags.integer('max-txn-ops') },
    destinationPrefix: isSame ? prefix : destinationPrefix,
  });
  const timer = setInterval(() => call.say(String(mirror.mirrored)), COUNT_EACH_MS);
  try {
    const revision = flags.integer('rev');
    await mirror.follow(revision > 1 ? revision : await mirror.copyAll());
  } finally {
    clearInterval(timer);
  }
}

interface MirrorOptions {
  readonly from: Client;
  readonly to: Client;
  /** Bytes, as keys are. */
  readonly prefix: string;
  readonly destinationPrefix: string;
  readonly operationsMax: number;
}

class Mirror {
  /** Keys written, and changes passed on. */
  mirrored = 0;
  private readonly options: MirrorOptions;

  constructor(options: MirrorOptions) {
    this.options = options;
  }

  /** Returns the revision from which changes are missing. */
  async copyAll(): Promise<number> {
    const { from, prefix } = this.options;
    const { rangeEnd, key: first } = prefixRange(prefix);
    let revision = 0;
    for (let key = first, isMore = true; isMore; ) {
      const request = { key, rangeEnd, revision, limit: PAGE_KEYS };
      const { kvs, more, header } = await from.rpc.kv.range(request, UNLIMITED);
      if (revision === 0) revision = header?.revision ?? 0;
      for (let at = 0; at < kvs.length; at += PUTS_AT_ONCE) {
        await Promise.all(kvs.slice(at, at + PUTS_AT_ONCE).map((kv) => this.put(kv)));
      }
      isMore = more;
      key = `${kvs.at(-1)?.key ?? ''}\0`;
    }
    return revision + 1;
  }

  private async put({ key, value }: { readonly key: string; readonly value: Uint8Array }) {
    await this.options.to.rpc.kv.put({ key: this.renamed(key), value }, UNLIMITED);
    this.mirrored++;
  }

  /** Ends only with an error. */
  async follow(startRevision: number): Promise<void> {
    const { from, prefix } = this.options;
    const responses = from.watchResponses({ ...prefixRange(prefix), startRevision });
    for await (const { events, compactRevision } of responses) {
      if (compactRevision !== 0) {
        const words = 'etcdserver: mvcc: required revision has been compacted';
        throw new Failure(ExitCode.error, words);
      }
      await this.pass(events);
    }
    throw new Failure(ExitCode.error, '<nil>');
  }

  private async pass(events: readonly Event[]): Promise<void> {
    let revision = 0;
    let operations: RequestOp[] = [];
    const write = async (): Promise<void> => {
      if (operations.length === 0) return;
      await this.options.to.rpc.kv.txn({ success: operations }, UNLIMITED);
      this.mirrored += operations.length;
      operations = [];
    };
    for (const event of events) {
      const next = event.kv?.modRevision ?? 0;
      if (next !== revision || operations.length >= this.options.operationsMax) await write();
      revision = next;
      operations.push(this.operationOf(event));
    }
    await write();
  }

  private operationOf({ type, kv }: Event): RequestOp {
    const key = this.renamed(kv?.key ?? '');
    if (type === EventType.delete) {
      return newRequestOp({ requestDeleteRange: newDeleteRangeRequest({ key }) });
    }
    const value = kv?.value ?? EMPTY_BYTES;
    return newRequestOp({ requestPut: newPutRequest({ key, value }) });
  }

  private renamed(key: string): string {
    const { prefix, destinationPrefix } = this.options;
    return destinationPrefix + key.slice(prefix.length);
  }
}
