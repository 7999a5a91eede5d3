// A backup archive in memory for the tests of retention. Objects have real names, and short labels such
// as `1:base@10` (timeline 1, index 10). A point's time in milliseconds is its index unless it is given.

import { BackupError } from '../../src/host/object-store.js';
import { findExtent, listTimelines } from '../../src/storage/archive/listing.js';
import * as names from '../../src/storage/archive/names.js';

const PAGE_OBJECTS = 2;
const hex = (value, digits) => value.toString(16).padStart(digits, '0');

export const idOf = (number) => names.timelineId(number, 'c', 'a');

function pointAt(index, fields = {}) {
  return { index, mark: hex(index, 16), revision: index, timeMs: index, ...fields };
}

export class ArchiveLayout {
  /** The labels, in the order of their removal. */
  removed = [];
  /** The operation and the name or prefix of each request. A returned error is its result. */
  onRequest = (_operation, _name) => undefined;
  labels = new Map();
  contents = new Map();

  /** `bases` are indexes or objects with one. They are verified unless `verdict` says otherwise. */
  timeline(number, { start = 1, bases = [], segments = [], point = {} }) {
    const id = idOf(number);
    this.add(`${number}:start`, names.startName(id, pointAt(start, point), this.nonce()));
    for (const base of bases) this.base(number, base.index ? base : { index: base, ...point });
    for (const index of segments) this.segment(number, index, point);
    return this;
  }

  base(number, { index, verdict = 'verified', ...fields }) {
    const base = { nonce: this.nonce(), ...pointAt(index, fields) };
    const at = `${index}${fields.timeMs === undefined ? '' : `/${fields.timeMs}`}`;
    this.add(`${number}:base@${at}`, names.baseName(idOf(number), base, false));
    if (verdict === 'none') return;
    this.add(`${number}:verdict@${at}`, names.verdictName(idOf(number), base, 'f0', verdict));
  }

  segment(number, index, fields = {}) {
    const segment = { ...pointAt(index, fields), parent: pointAt(index - 1), writer: '1' };
    this.add(`${number}:segment@${index}`, names.segmentName(idOf(number), segment, this.nonce()));
  }

  marker(number, index, kind, { by = 0, ...fields } = {}) {
    const statement = { kind, by: idOf(by), fromMs: 1, toMs: 2 };
    const name = names.markerName(idOf(number), pointAt(index, fields), this.nonce(), statement);
    this.add(`${number}:${kind}@${index}`, name);
    return this;
  }

  extents() {
    const extents = [];
    listTimelines(this, (timelines) => {
      for (const each of timelines) findExtent(this, each, undefined, (it) => extents.push(it));
    });
    return extents;
  }

  list(prefix, after, done) {
    const error = this.onRequest('list', prefix);
    const rest = [...this.labels.keys()].filter((it) => it.startsWith(prefix) && it > after).sort();
    const objects = rest
      .slice(0, PAGE_OBJECTS)
      .map((name) => ({ name, sizeBytes: this.contents.get(name)?.length ?? 1 }));
    done(error ?? { objects, hasMore: rest.length > PAGE_OBJECTS });
  }

  read(name, offset, length, done) {
    const error = this.onRequest('read', this.labels.get(name));
    const bytes = this.contents.get(name)?.subarray(offset, offset + length);
    done(error ?? bytes ?? new BackupError(`${name} does not exist`, 'missing'));
  }

  remove(objects, done) {
    const error = this.onRequest('remove', objects.map((name) => this.labels.get(name)).join(' '));
    for (const name of error === undefined ? objects : []) {
      this.removed.push(this.labels.get(name));
      this.labels.delete(name);
    }
    done(error);
  }

  private add(label, name) {
    this.labels.set(name, label);
  }

  private nonce() {
    return hex(this.labels.size, 8);
  }
}
