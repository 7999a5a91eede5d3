// A client whose writes can all be told from the keys that are left: it puts every key once, alone
// or several in a transaction, and deletes one only together with putting a key whose value names
// it and the revision that it had.

import { fromLatin1 } from '../../src/base/bytes.js';
import {
  decodeTxnResponse,
  encodeTxnRequest,
  newDeleteRangeRequest,
  newPutRequest,
  newRequestOp,
  newTxnRequest,
  type RequestOp,
} from '../../src/wire/gen/etcdserverpb.js';
import { GrpcConnection } from '../harness/protocols/grpc-call.js';

/** Keys of one transaction in each rhythm of writes. */
const SIZES = [1, 1, 3, 1, 2, 1, 4];
/** Each so many writes delete. */
const DELETE_EACH = 5;
/** Writes on their way at once. */
const LANES = 8;

export class OnceWriter {
  private readonly prefix: string;
  private count = 0;
  /** Acknowledged and not deleted: key and revision. */
  private readonly standing: { readonly key: string; readonly revision: number }[] = [];

  constructor(prefix: string) {
    this.prefix = prefix;
  }

  /** Resolves after so many writes, or when the server is gone; how many were acknowledged. */
  async write(url: string, writes: number): Promise<number> {
    const connection = new GrpcConnection(url);
    let left = writes;
    let acknowledged = 0;
    const lane = async (): Promise<void> => {
      while (left-- > 0 && !connection.isClosed) {
        if (!(await this.writeOnce(connection))) return;
        acknowledged++;
      }
    };
    await Promise.all(Array.from({ length: LANES }, lane));
    connection.close();
    return acknowledged;
  }

  private async writeOnce(connection: GrpcConnection): Promise<boolean> {
    const number = this.count++;
    const name = `${this.prefix}/${String(number).padStart(7, '0')}`;
    const victim = number % DELETE_EACH === 0 ? this.standing.shift() : undefined;
    const size = victim === undefined ? (SIZES[number % SIZES.length] ?? 1) : 1;
    const keys = Array.from({ length: size }, (_, i) => `${name}.${i}`);
    const note = victim === undefined ? '' : `${victim.revision} ${victim.key}`;
    const success: RequestOp[] = keys.map((key) =>
      newRequestOp({ requestPut: newPutRequest({ key, value: fromLatin1(note) }) }),
    );
    if (victim !== undefined) {
      const requestDeleteRange = newDeleteRangeRequest({ key: victim.key });
      success.unshift(newRequestOp({ requestDeleteRange }));
    }
    const request = encodeTxnRequest(newTxnRequest({ success }));
    const answer = await connection.unary('/etcdserverpb.KV/Txn', request).catch(() => undefined);
    const message = answer?.code === 0 ? answer.messages[0] : undefined;
    if (message === undefined) return false;
    const revision = decodeTxnResponse(message).header?.revision ?? 0;
    // A note stays: it is all that is left of what it names.
    if (victim === undefined) for (const key of keys) this.standing.push({ key, revision });
    return true;
  }
}
