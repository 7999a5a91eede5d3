// A request's part of an audit line, within a size limit. Only a Txn can exceed the limit. Its
// remaining operations are counted, and its remaining writes can be listed in further lines.

import { utf8 } from '../../../base/bytes.js';
import { AUDIT_FIELDS_BYTES } from '../../../base/limits.js';
import type { MessageDescription } from '../../../wire/description.js';
import {
  CompareDescription,
  type RequestOp,
  RequestOpDescription,
} from '../../../wire/gen/etcdserverpb.js';
import { recordedField } from './audit-fields.js';

/** Each Txn adds three levels of JSON, and common parsers stop at 128. */
const AUDIT_TXN_DEPTH_MAX = 32;

export class RequestFields {
  /** JSON members, each with a leading comma. */
  readonly text: string;
  private readonly omitted = { compares: 0, ranges: 0, txns: 0, writes: 0 };
  private readonly omittedWrites: RequestOp[] = [];
  private readonly recorded: readonly string[];
  private bytesLeft: number;

  /** The operation that passes `limitBytes` is the last to be recorded. */
  constructor(
    description: MessageDescription,
    message: object,
    recorded: readonly string[],
    limitBytes = AUDIT_FIELDS_BYTES,
  ) {
    this.recorded = recorded;
    this.bytesLeft = limitBytes;
    const text = this.members(description, message, 0);
    const isWhole = Object.values(this.omitted).every((count) => count === 0);
    this.text = isWhole
      ? text
      : `${text},"truncated":true,"omitted":${JSON.stringify(this.omitted)}`;
  }

  /** The members of the lines that list the writes which `text` omits. */
  continuations(): string[] {
    const lines: string[] = [];
    for (let next = 0; next < this.omittedWrites.length; ) {
      const writes: string[] = [];
      this.bytesLeft = AUDIT_FIELDS_BYTES;
      while (this.bytesLeft > 0 && next < this.omittedWrites.length) {
        writes.push(this.object(RequestOpDescription, this.omittedWrites[next++], 0));
      }
      lines.push(`,"continuation":${lines.length + 1},"writes":[${writes}]`);
    }
    return lines;
  }

  private members(description: MessageDescription, message: object, depth: number): string {
    let text = '';
    for (const field of description.fields) {
      const value: unknown = Reflect.get(message, field.property);
      if (field.message === undefined) {
        // An enum's zero is a choice like the others, such as READ.
        const isSet = value || field.type === 'enum';
        if (isSet && this.recorded.includes(field.name))
          text += this.charge(recordedField(field, value));
      } else if (value) {
        text += this.charge(`,"${field.name}":`);
        text += Array.isArray(value)
          ? this.list(field.message(), value, depth + 1)
          : this.object(field.message(), value, depth);
      }
    }
    return text;
  }

  private object(description: MessageDescription, message: object, depth: number): string {
    this.bytesLeft -= '{},'.length;
    return `{${this.members(description, message, depth).slice(1)}}`;
  }

  private list(description: MessageDescription, items: readonly object[], depth: number): string {
    const texts: string[] = [];
    this.bytesLeft -= '[]'.length;
    for (const item of items) {
      if (this.bytesLeft > 0 && depth <= AUDIT_TXN_DEPTH_MAX) {
        texts.push(this.object(description, item, depth));
      } else if (description === CompareDescription) this.omitted.compares++;
      // Requests have no other repeated message.
      else this.omit(item as RequestOp);
    }
    return `[${texts}]`;
  }

  /** PROTOBUF_DEPTH_MAX bounds the recursion. */
  private omit(operation: RequestOp): void {
    const { requestPut, requestDeleteRange, requestTxn } = operation;
    if (requestPut !== undefined || requestDeleteRange !== undefined) {
      this.omitted.writes = this.omittedWrites.push(operation);
    } else if (requestTxn === undefined) this.omitted.ranges++;
    else {
      this.omitted.txns++;
      this.omitted.compares += requestTxn.compare.length;
      for (const nested of requestTxn.success) this.omit(nested);
      for (const nested of requestTxn.failure) this.omit(nested);
    }
  }

  private charge(text: string): string {
    this.bytesLeft -= /[^ -~]/.test(text) ? utf8(text).length : text.length;
    return text;
  }
}
