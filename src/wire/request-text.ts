// Requests as the warnings about slow ones show them: in the notation of Go etcd's log, shortened, and
// without values, passwords or tokens.
// Source: etcd api/etcdserverpb/raft_internal_stringer.go.

import {
  type Compare,
  CompareDescription,
  type DeleteRangeRequest,
  DeleteRangeRequestDescription,
  type InternalRaftRequest,
  InternalRaftRequestDescription,
  newCompare,
  newPutRequest,
  type PutRequest,
  PutRequestDescription,
  type RangeRequest,
  RangeRequestDescription,
  RequestHeaderDescription,
  type RequestOp,
  type TxnRequest,
} from './gen/etcdserverpb.js';
import { textOf } from './text.js';

export const CONTENT_CHARACTERS_MAX = 1000;
/** No comparison or operation is shorter. This also bounds the depth of nested transactions. */
const ITEM_CHARACTERS_MIN = 5;

export function rangeText(request: RangeRequest): string {
  return new Excerpt().range(request);
}

export function deleteText(request: DeleteRangeRequest): string {
  return new Excerpt().deleteRange(request);
}

export function putText(request: PutRequest): string {
  return new Excerpt().put(request);
}

export function txnText(request: TxnRequest): string {
  return new Excerpt().txn(request);
}

/** The request of a log entry. */
export function entryText(request: InternalRaftRequest): string {
  const { header, range, deleteRange } = request;
  const redacted = redactedText(request);
  if (redacted !== undefined)
    return `header:<${header ? textOf(RequestHeaderDescription, header) : ''}> ${redacted}`;
  const excerpt = new Excerpt();
  return textOf(InternalRaftRequestDescription, {
    ...request,
    range: range && excerpt.shortened(range),
    deleteRange: deleteRange && excerpt.shortened(deleteRange),
  });
}

function redactedText(request: InternalRaftRequest): string | undefined {
  const { put, txn, leaseGrant, leaseRevoke } = request;
  const { authenticate, authUserAdd, authUserChangePassword } = request;
  if (put) return `put:<${putText(put)}>`;
  if (txn) return `txn:<${txnText(txn)}>`;
  if (leaseGrant) return `lease_grant:<ttl:${leaseGrant.ttl}-second id:${hexId(leaseGrant.id)}>`;
  if (leaseRevoke) return `lease_revoke:<id:${hexId(leaseRevoke.id)}>`;
  if (authenticate) return `authenticate:<name:${authenticate.name}>`;
  if (authUserAdd) return `auth_user_add:<name:${authUserAdd.name}>`;
  return (
    authUserChangePassword && `auth_user_change_password:<name:${authUserChangePassword.name}>`
  );
}

function hexId(id: bigint): string {
  return id.toString(16).padStart(16, '0');
}

/** Quotes only as much of the keys as a line shows, because a megabyte would block the main thread. */
class Excerpt {
  private charactersLeft = CONTENT_CHARACTERS_MAX;

  range(request: RangeRequest): string {
    return textOf(RangeRequestDescription, this.shortened(request));
  }

  deleteRange(request: DeleteRangeRequest): string {
    return textOf(DeleteRangeRequestDescription, this.shortened(request));
  }

  put({ key, value, lease, prevKv, ignoreValue, ignoreLease }: PutRequest): string {
    const options = [{ lease }, { prevKv }, { ignoreValue }, { ignoreLease }];
    const field = (one: Partial<PutRequest>) => textOf(PutRequestDescription, newPutRequest(one));
    return compact([field({ key: this.key(key) }), sizeField(value), ...options.map(field)]);
  }

  txn({ compare, success, failure }: TxnRequest): string {
    const operations = (list: readonly RequestOp[]) =>
      this.list(list, (one) => this.operation(one));
    const comparisons = this.list(compare, (one) => this.compare(one));
    return `compare:<${comparisons}> success:<${operations(success)}> failure:<${operations(failure)}>`;
  }

  shortened<Message extends { key: string; rangeEnd: string }>(message: Message): Message {
    return { ...message, key: this.key(message.key), rangeEnd: this.key(message.rangeEnd) };
  }

  private compare(whole: Compare): string {
    const compare = this.shortened(whole);
    const { result, target, key, value, rangeEnd } = compare;
    if (value === undefined) return textOf(CompareDescription, compare);
    const field = (one: Partial<Compare>) => textOf(CompareDescription, newCompare(one));
    const first = [{ result }, { target }, { key }].map(field);
    return compact([...first, sizeField(value), field({ rangeEnd })]);
  }

  private operation({
    requestRange,
    requestPut,
    requestDeleteRange,
    requestTxn,
  }: RequestOp): string {
    if (requestRange) return `request_range:{${this.range(requestRange)}}`;
    if (requestPut) return `request_put:<${this.put(requestPut)}>`;
    if (requestDeleteRange) return `request_delete_range:{${this.deleteRange(requestDeleteRange)}}`;
    return requestTxn ? `request_txn:<${this.txn(requestTxn)}>` : '';
  }

  private list<Item>(items: readonly Item[], itemText: (item: Item) => string): string {
    const texts: string[] = [];
    for (const item of items) {
      if (this.charactersLeft < ITEM_CHARACTERS_MIN) break;
      this.charactersLeft -= ITEM_CHARACTERS_MIN;
      texts.push(itemText(item));
    }
    return texts.join(' ');
  }

  private key(key: string): string {
    const shown = key.slice(0, this.charactersLeft);
    this.charactersLeft -= shown.length;
    return shown;
  }
}

function sizeField({ length }: Uint8Array): string {
  return length === 0 ? '' : `value_size:${length}`;
}

/** Go's compact text format has a space after each field. */
function compact(fields: readonly string[]): string {
  return fields.map((field) => field && `${field} `).join('');
}
