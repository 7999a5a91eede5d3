// What a program can ask about messages at run time: fields with names, numbers and types, and the
// services. For code that handles all messages alike (JSON gateway, Go's text form, comparisons
// with other codecs, the version check of a downgrade). Codecs do not use it: they are straight.
//
// Instances are generated: gen/*.ts, gen/services.ts.

/** How a field's value lies in the message object, besides its type. */
export type FieldKind =
  | 'plain' // as the type says: string, Uint8Array, boolean, number
  | 'key' // bytes held as a latin1 string
  | 'counter' // 64 bits held as a number that saturates at +-2^53
  | 'index' // 64 bits held as a number; 2^53 and more are refused
  | 'identity'; // 64 bits held as a bigint

export interface FieldDescription {
  readonly number: number;
  /** Name in the schema: `raft_term`. */
  readonly name: string;
  /** Protobuf's JSON name: `raftTerm`. */
  readonly jsonName: string;
  /** Name in the message object. */
  readonly property: string;
  readonly type:
    | 'int32'
    | 'int64'
    | 'uint32'
    | 'uint64'
    | 'fixed32'
    | 'fixed64'
    | 'bool'
    | 'string'
    | 'bytes'
    | 'enum'
    | 'message'
    | 'map'; // Map<string, message>
  readonly kind: FieldKind;
  readonly repeated: boolean;
  /**
   * implicit: written unless default. optional, oneof: undefined when absent. always: written also
   * when default. bits: presence is kept in the message's `presence`.
   */
  readonly presence: 'implicit' | 'optional' | 'always' | 'bits' | 'oneof';
  /** The field's bit in `presence`, 0 where presence is kept otherwise. */
  readonly presenceBit: number;
  readonly oneof: string | undefined;
  /** Of a message field, or of a map's values. A function, since messages contain each other. */
  readonly message: (() => MessageDescription) | undefined;
  readonly enumeration: EnumDescription | undefined;
  /** etcd release that brought the field, where etcd says so. */
  readonly since: string | undefined;
}

export interface MessageDescription<M extends object = object> {
  readonly name: string;
  readonly syntax: 'proto2' | 'proto3';
  readonly since: string | undefined;
  readonly fields: readonly FieldDescription[];
  create(): M;
  encode(message: M): Uint8Array;
  decode(bytes: Uint8Array): M;
}

type MessageParts<M extends object> = Omit<MessageDescription<M>, 'fields'> & {
  readonly fields: () => readonly FieldDescription[];
};

/** The fields are created on first use. Creating those of all messages costs a start 4 ms. */
export function describeMessage<M extends object>(parts: MessageParts<M>): MessageDescription<M> {
  return new LazyDescription(parts);
}

class LazyDescription<M extends object> implements MessageDescription<M> {
  readonly name: string;
  readonly syntax: MessageDescription['syntax'];
  readonly since: string | undefined;
  readonly create: () => M;
  readonly encode: (message: M) => Uint8Array;
  readonly decode: (bytes: Uint8Array) => M;
  private readonly createFields: () => readonly FieldDescription[];
  private createdFields: readonly FieldDescription[] | undefined;

  constructor(parts: MessageParts<M>) {
    this.name = parts.name;
    this.syntax = parts.syntax;
    this.since = parts.since;
    this.create = parts.create;
    this.encode = parts.encode;
    this.decode = parts.decode;
    this.createFields = parts.fields;
  }

  get fields(): readonly FieldDescription[] {
    this.createdFields ??= this.createFields();
    return this.createdFields;
  }
}

export interface EnumDescription {
  readonly name: string;
  readonly since: string | undefined;
  readonly values: readonly {
    readonly name: string;
    readonly number: number;
    readonly since: string | undefined;
  }[];
}

export interface MethodDescription {
  readonly name: string;
  /** `/package.Service/Method`. */
  readonly path: string;
  readonly request: MessageDescription;
  readonly response: MessageDescription;
  readonly clientStreaming: boolean;
  readonly serverStreaming: boolean;
  /** Paths under which the JSON gateway serves it; none: not served. */
  readonly rest: readonly string[];
  /** Further paths, which Go etcd's gateway lacks. */
  readonly extensionRest: readonly string[];
}

export interface ServiceDescription {
  readonly name: string;
  readonly methods: readonly MethodDescription[];
}
