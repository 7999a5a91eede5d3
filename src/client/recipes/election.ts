// Elections among programs: `client.election(name)`. One of those that campaign leads at a time;
// everybody can see who, and the value that it proclaims. What lock.ts says of locks holds here.

import {
  newPutRequest,
  newRangeResponse,
  newRequestOp,
  type RangeResponse,
  type ResponseHeader,
} from '../../wire/gen/etcdserverpb.js';
import type { KeyValue as Message } from '../../wire/gen/mvccpb.js';
import type { Caller, RequestOptions } from '../calls/calls.js';
import { Claim } from './claim.js';
import { Inbox } from '../calls/inbox.js';
import { KeyValue, keyValueOf } from '../calls/key-value.js';
import type { Key, KeySpace } from '../calls/keys.js';
import { LeaderWatch } from '../streams/leader-watch.js';
import { headRequest, type Place } from '../streams/line.js';
import { changePlace, isStanding } from './lock.js';
import { kvMethods } from '../../wire/gen/methods.js';
import { bytesOf, unlessIndex, type Value } from '../calls/operations.js';
import { asSession, type Session } from '../keyspace/session.js';
import type { Condition } from '../keyspace/txn.js';
import { checkOptions } from '../calls/arguments.js';
import type { ClientStatus } from '../calls/etcd-error.js';
import { Printable } from '../calls/printable.js';

const NOT_LEADER: ClientStatus = { code: 2, reason: 'lockLost', message: 'election: not leader' };

export class Election {
  private readonly caller: Caller;
  private readonly space: KeySpace;
  private readonly prefix: string;

  constructor(caller: Caller, space: KeySpace, name: Key) {
    this.caller = caller;
    this.space = space;
    this.prefix = `${space.key(name, 'name')}/`;
  }

  /** Resolves when this session leads; `value` is what the others see then. */
  async campaign(
    session: Session,
    value: Value,
    options: RequestOptions = {},
  ): Promise<Leadership> {
    asSession(session, 'session');
    const line = { prefix: this.prefix, value: bytesOf(value), replacesValue: true };
    const claim = new Claim(this.caller, session, line);
    return new Leadership(this.caller, claim, await claim.acquire(checkOptions(options)), session);
  }

  /** The leader's key and value; undefined: nobody leads. */
  async leader(options: RequestOptions = {}): Promise<KeyValue | undefined> {
    const request = headRequest(this.prefix);
    const { kvs } = await this.caller.unary(kvMethods.range, request, checkOptions(options));
    return keyValueOf(kvs[0], this.space.prefix);
  }

  /** The leader now, and each new one or new value, for `for await`. */
  observe(
    options: { readonly signal?: AbortSignal | undefined } = {},
  ): AsyncIterableIterator<KeyValue> {
    return this.follow(
      (_header, leader) => new KeyValue(leader, this.space.prefix),
      checkOptions(options),
    );
  }

  /** The same in etcd's messages: the leader's key as a read would bring it. */
  observeResponses(): AsyncIterableIterator<RangeResponse> {
    return this.follow((header, leader) => newRangeResponse({ header, kvs: [leader] }), {});
  }

  private follow<Item>(
    itemOf: (header: ResponseHeader, leader: Message) => Item,
    options: { readonly signal?: AbortSignal },
  ): AsyncIterableIterator<Item> {
    const { connection } = this.caller;
    const source = {
      pause: () => watch.pause(),
      resume: () => watch.resume(),
      cancel: () => watch.cancel(),
    };
    const inbox = new Inbox<Item>(source, options.signal);
    const watch = new LeaderWatch(
      connection,
      this.prefix,
      {},
      {
        onLeader: (header, leader) => inbox.put(itemOf(header, leader)),
        onEnd: (status) => inbox.finish(connection.errorOf(status)),
      },
    );
    inbox.heedSignal();
    return inbox;
  }
}

export class Leadership extends Printable {
  /** The key that stands for the leadership; one character a byte. */
  readonly key: string;
  /** Grows with each new leader. */
  readonly revision: number;
  /** Aborted when the leadership may be lost. */
  readonly signal: AbortSignal;
  /** For transactions that only the leader may make. */
  readonly isHeld: Condition;
  private readonly caller: Caller;
  private readonly place: Place;
  private readonly session: Session;
  private readonly claim: Claim;

  constructor(caller: Caller, claim: Claim, place: Place, session: Session) {
    super();
    this.claim = claim;
    this.caller = caller;
    this.place = place;
    this.session = session;
    this.key = place.key;
    this.revision = place.revision;
    this.signal = claim.signal;
    this.isHeld = isStanding(place);
  }

  toJSON(): object {
    return { key: this.key, revision: this.revision };
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.resign();
  }

  /** Another value for the others to see; fails with `election: not leader` when it was lost. */
  async proclaim(value: Value, options: RequestOptions = {}, mapped?: never): Promise<void> {
    const put = { key: this.place.key, value: bytesOf(value), lease: this.session.id };
    const operation = newRequestOp({ requestPut: newPutRequest(put) });
    const isLeader = await changePlace(
      this.caller,
      this.place,
      operation,
      checkOptions(unlessIndex(options, mapped)),
    );
    if (!isLeader) throw this.caller.connection.errorOf(NOT_LEADER);
  }

  /** The next one leads. Harmless when the leadership was lost. */
  async resign(options: RequestOptions = {}): Promise<void> {
    return this.claim.release(checkOptions(options));
  }
}
