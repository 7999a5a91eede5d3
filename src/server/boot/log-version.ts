// The oldest version of etcd that understands a log: the newest one that brought anything in it.
//
// The schema says of most messages, fields and enum values which release brought them. A database
// that goes back to an older version must not lie beside entries which that one cannot apply.
// Source: etcd server/storage/wal/version.go.

import { compareVersions, parseTarget, type SemanticVersion } from '../../base/version.js';
import type { FieldDescription, MessageDescription } from '../../wire/description.js';
import {
  decodeInternalRaftRequest,
  InternalRaftRequestDescription,
} from '../../wire/gen/etcdserverpb.js';
import { type Entry, EntryType } from '../../wire/gen/raftpb.js';
import { decodeV2Request } from '../v2-store/v2-requests.js';

const OF_CONF_CHANGES: Readonly<Record<number, string>> = {
  [EntryType.confChange]: '3.0',
  [EntryType.confChangeV2]: '3.4',
};

/** undefined: nothing says more than that it is etcd 3. Throws ProtobufError. */
export function logVersion(entries: readonly Entry[]): SemanticVersion | undefined {
  const newest = new Newest();
  for (const entry of entries) {
    if (decodeV2Request(entry) !== undefined) continue;
    const { type, data } = entry;
    if (type !== undefined && type !== EntryType.normal)
      newest.see(OF_CONF_CHANGES[type ?? EntryType.normal]);
    else if (data !== undefined && data.length > 0) {
      const request = decodeInternalRaftRequest(data);
      // Sent to try out whether the members would refuse an entry of that version.
      newest.see(request.downgradeVersionTest?.ver);
      newest.seeMessage(InternalRaftRequestDescription, request);
    }
  }
  return newest.version;
}

class Newest {
  version: SemanticVersion | undefined;

  see(since: string | undefined): void {
    const version = since === undefined ? undefined : parseTarget(since);
    if (version === undefined) return;
    if (this.version === undefined || compareVersions(version, this.version) > 0) {
      this.version = version;
    }
  }

  /** What a client can nest is bounded where it comes in. */
  seeMessage(description: MessageDescription, message: object): void {
    this.see(description.since);
    const values = message as Readonly<Record<string, unknown>>;
    for (const field of description.fields) {
      const value = values[field.property];
      for (const each of Array.isArray(value) ? value : [value]) this.seeValue(field, each);
    }
  }

  private seeValue(field: FieldDescription, value: unknown): void {
    if (!value) return;
    if (value instanceof Uint8Array && value.length === 0) return;
    this.see(field.since);
    if (field.enumeration !== undefined) {
      this.see(field.enumeration.since);
      this.see(field.enumeration.values.find(({ number }) => number === value)?.since);
    }
    const message = field.message?.();
    if (message !== undefined && value instanceof Map) {
      for (const each of value.values()) this.seeMessage(message, each);
    } else if (message !== undefined && typeof value === 'object' && value !== null) {
      this.seeMessage(message, value);
    }
  }
}
