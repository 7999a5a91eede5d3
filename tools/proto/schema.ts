// Reads our .proto files: the part of the language that they use, and the marks behind the fields.
//
// A tokenizer of four token kinds and a descent over `message`, `enum`, `service`, `oneof`. Marks
// are words in the comment at the end of a line (see the head of proto/mvccpb.proto); they belong
// to the field, value, message or method that starts or ends on that line. Anything unexpected
// throws with file and line: the input is our own, a mistake in it must not pass silently.

export type Presence = 'implicit' | 'optional' | 'always' | 'bits' | 'oneof';
export type FieldKind = 'plain' | 'key' | 'counter' | 'index' | 'identity';

export interface FieldSchema {
  readonly name: string;
  readonly number: number;
  readonly type: string; // scalar name, or full name of an enum or message, filled by `link`
  readonly typeKind: 'scalar' | 'enum' | 'message' | 'map';
  readonly repeated: boolean;
  readonly oneof: string | undefined;
  readonly mapKey: string | undefined;
  readonly mapValue: string | undefined;
  readonly kind: FieldKind;
  readonly presence: Presence;
  readonly presenceBit: number; // filled by `link`; 0 unless presence is `bits`
  /** Marked ADDED: its type is optional, so that the object literals of earlier programs compile. */
  readonly isAdded: boolean;
  readonly since: string | undefined;
}

export interface MessageSchema {
  readonly file: string;
  readonly package: string;
  readonly name: string;
  readonly syntax: 'proto2' | 'proto3';
  readonly since: string | undefined;
  fields: FieldSchema[]; // as declared, the order in which Go's text and JSON forms print them
}

export interface EnumSchema {
  readonly package: string;
  readonly fullName: string;
  readonly tsName: string;
  readonly prefix: string;
  readonly since: string | undefined;
  readonly values: { name: string; number: number; since: string | undefined }[];
}

export interface MethodSchema {
  readonly name: string;
  readonly request: string;
  readonly response: string;
  readonly clientStreaming: boolean;
  readonly serverStreaming: boolean;
  readonly marks: string[];
  readonly rest: string[];
  readonly extensionRest: string[];
}

export interface ServiceSchema {
  readonly package: string;
  readonly name: string;
  readonly methods: MethodSchema[];
}

export interface Schema {
  readonly messages: MessageSchema[];
  readonly enums: EnumSchema[];
  readonly services: ServiceSchema[];
}

/** The head of proto/etcdserverpb.proto explains them. */
const METHOD_MARKS = ['REPEATABLE', 'SLOW'];

const INTEGERS = ['int32', 'int64', 'uint32', 'uint64', 'fixed32', 'fixed64'];
const SCALARS = new Set([...INTEGERS, 'bool', 'string', 'bytes']);

interface Token {
  readonly text: string;
  readonly line: number;
}

const TOKEN = /\/\/[^\n]*|"[^"]*"|[A-Za-z_][A-Za-z0-9_.]*|\d+|[{}()[\]<>=;,]/g;

/** Reads all files (name → text) and resolves the names between them. */
export function parseSchema(files: ReadonlyMap<string, string>): Schema {
  const schema: Schema = { messages: [], enums: [], services: [] };
  for (const [file, text] of files) new FileParser(schema, file, text).parseFile();
  link(schema);
  return schema;
}

class FileParser {
  private readonly tokens: Token[] = [];
  private readonly comments = new Map<number, string>();
  private readonly schema: Schema;
  private readonly file: string;
  private at = 0;
  private syntax: 'proto2' | 'proto3' = 'proto2';
  private packageName = '';

  constructor(schema: Schema, file: string, text: string) {
    this.schema = schema;
    this.file = file;
    const lines = text.split('\n');
    for (let line = 0; line < lines.length; line++) {
      for (const [found] of (lines[line] ?? '').matchAll(TOKEN)) {
        if (found.startsWith('//')) this.comments.set(line, found.slice(2).trim());
        else this.tokens.push({ text: found, line });
      }
    }
  }

  parseFile(): void {
    while (this.at < this.tokens.length) {
      const word = this.next();
      if (word === 'syntax') this.parseSyntax();
      else if (word === 'package') this.packageName = this.statementWord();
      else if (word === 'import') this.statementWord();
      else if (word === 'message') this.parseMessage();
      else if (word === 'enum') this.parseEnum('');
      else if (word === 'service') this.parseService();
      else this.refuse(`unexpected ${word}`);
    }
  }

  private parseSyntax(): void {
    this.expect('=');
    const word = this.statementWord();
    if (word !== '"proto2"' && word !== '"proto3"') this.refuse('unknown syntax');
    this.syntax = word === '"proto2"' ? 'proto2' : 'proto3';
  }

  private parseMessage(): void {
    const marks = this.marks();
    const name = this.next();
    this.expect('{');
    const fields: FieldSchema[] = [];
    while (!this.take('}')) {
      if (this.take('enum')) this.parseEnum(`${name}.`);
      else if (this.take('oneof')) this.parseOneof(fields, name);
      else fields.push(this.parseField(undefined, name));
    }
    this.schema.messages.push({
      file: this.file,
      package: this.packageName,
      name,
      syntax: this.syntax,
      since: marks.since,
      fields,
    });
  }

  private parseOneof(fields: FieldSchema[], message: string): void {
    const name = this.next();
    this.expect('{');
    while (!this.take('}')) fields.push(this.parseField(name, message));
  }

  private parseField(oneof: string | undefined, message: string): FieldSchema {
    const repeated = this.take('repeated');
    const labelled = !repeated && this.take('optional');
    if (oneof === undefined && !repeated && this.syntax === 'proto2' && !labelled) {
      if (this.peek() !== 'map') this.refuse('a proto2 field needs a label');
    }
    const isMap = this.take('map');
    let mapKey: string | undefined;
    let mapValue: string | undefined;
    if (isMap) {
      this.expect('<');
      mapKey = this.next();
      this.expect(',');
      mapValue = this.scoped(this.next(), message);
      this.expect('>');
    }
    const type = isMap ? 'map' : this.scoped(this.next(), message);
    const name = this.next();
    this.expect('=');
    const number = Number(this.next());
    const marks = this.marks();
    this.expect(';');
    return {
      name,
      number,
      type,
      typeKind: isMap ? 'map' : SCALARS.has(type) ? 'scalar' : 'message',
      repeated,
      oneof,
      mapKey,
      mapValue,
      kind: this.kindOf(type, marks.words),
      presence: this.presenceOf({ oneof, repeated, words: marks.words }),
      presenceBit: 0,
      isAdded: marks.words.includes('ADDED'),
      since: marks.since,
    };
  }

  private kindOf(type: string, words: readonly string[]): FieldKind {
    const marked = words.find((word) => word === 'KEY' || word === 'IDENTITY' || word === 'INDEX');
    if (marked === 'KEY') {
      if (type !== 'bytes') this.refuse('KEY is for bytes');
      return 'key';
    }
    if (type === 'fixed64') return 'identity';
    const is64 = type === 'int64' || type === 'uint64';
    if (marked !== undefined && !is64) this.refuse(`${marked} is for 64-bit fields`);
    if (marked === 'IDENTITY') return 'identity';
    if (marked === 'INDEX') return 'index';
    return is64 ? 'counter' : 'plain';
  }

  private presenceOf(of: {
    oneof: string | undefined;
    repeated: boolean;
    words: readonly string[];
  }): Presence {
    if (of.oneof !== undefined) return 'oneof';
    if (of.repeated || this.syntax === 'proto3') return 'implicit';
    if (of.words.includes('OPTIONAL')) return 'optional';
    if (of.words.includes('ALWAYS')) return 'always';
    return of.words.includes('IMPLICIT') ? 'implicit' : 'bits';
  }

  private parseEnum(scope: string): void {
    const marks = this.marks();
    const name = this.next();
    const nameAt = marks.words.indexOf('NAME');
    const prefixAt = marks.words.indexOf('PREFIX');
    this.expect('{');
    const values: EnumSchema['values'] = [];
    while (!this.take('}')) {
      const valueName = this.next();
      this.expect('=');
      const number = Number(this.next());
      const since = this.marks().since;
      this.expect(';');
      values.push({ name: valueName, number, since });
    }
    this.schema.enums.push({
      package: this.packageName,
      fullName: `${this.packageName}.${scope}${name}`,
      tsName: nameAt < 0 ? name : (marks.words[nameAt + 1] ?? name),
      prefix: prefixAt < 0 ? '' : (marks.words[prefixAt + 1] ?? ''),
      since: marks.since,
      values,
    });
  }

  private parseService(): void {
    const name = this.next();
    const methods: MethodSchema[] = [];
    this.expect('{');
    while (!this.take('}')) {
      this.expect('rpc');
      const method = this.next();
      const request = this.parseMethodType();
      this.expect('returns');
      const response = this.parseMethodType();
      const marks = this.methodMarks();
      this.expect(';');
      methods.push({
        name: method,
        request: request.type,
        response: response.type,
        clientStreaming: request.streaming,
        serverStreaming: response.streaming,
        ...marks,
      });
    }
    this.schema.services.push({ package: this.packageName, name, methods });
  }

  private methodMarks(): Pick<MethodSchema, 'marks' | 'rest' | 'extensionRest'> {
    const words = this.marks().words.filter((word) => word !== '');
    const [marks, rest, extensionRest]: string[][] = [[], [], []];
    let paths: string[] | undefined;
    for (const word of words) {
      if (word === 'REST') paths = rest;
      else if (word === 'EXTENSION_REST') paths = extensionRest;
      else if (METHOD_MARKS.includes(word)) marks.push(word);
      else if (paths !== undefined && word.startsWith('/')) paths.push(word);
      else this.refuse(`unknown mark ${word}; the head of proto/etcdserverpb.proto lists them`);
    }
    return { marks, rest, extensionRest };
  }

  private parseMethodType(): { type: string; streaming: boolean } {
    this.expect('(');
    const streaming = this.take('stream');
    const type = this.scoped(this.next(), '');
    this.expect(')');
    return { type, streaming };
  }

  /** Leaves scalars alone; others get `package.` and the message they stand in as search scope. */
  private scoped(type: string, message: string): string {
    if (SCALARS.has(type)) return type;
    return type.includes('.') ? `.${type}` : `.${this.packageName}.${message}/${type}`;
  }

  /** Marks of the line that the parser stands on: words up to the first `:` and `since X.Y`. */
  private marks(): { words: string[]; since: string | undefined } {
    const line = this.tokens[this.at]?.line ?? -1;
    const comment = this.comments.get(line) ?? '';
    const since = /\bsince (\d+\.\d+)/.exec(comment)?.[1];
    const words = (comment.split(/[:;]/)[0] ?? '').split(/\s+/);
    return { words, since };
  }

  private statementWord(): string {
    const word = this.next();
    this.expect(';');
    return word;
  }

  private peek(): string {
    return this.tokens[this.at]?.text ?? '';
  }

  private next(): string {
    const token = this.tokens[this.at];
    if (token === undefined) this.refuse('unexpected end of file');
    this.at++;
    return token.text;
  }

  private take(text: string): boolean {
    if (this.peek() !== text) return false;
    this.at++;
    return true;
  }

  private expect(text: string): void {
    const found = this.next();
    if (found !== text) this.refuse(`expected ${text}, found ${found}`);
  }

  private refuse(complaint: string): never {
    throw new Error(
      `${this.file}:${(this.tokens[Math.max(0, this.at - 1)]?.line ?? 0) + 1}: ${complaint}`,
    );
  }
}

/** Replaces scoped names by full names and says which of them are enums. */
function link(schema: Schema): void {
  const enums = new Set(schema.enums.map((each) => each.fullName));
  const messages = new Set(schema.messages.map((each) => `${each.package}.${each.name}`));
  const resolve = (scoped: string): string => {
    if (!scoped.startsWith('.')) return scoped;
    const [scope = '', leaf] = scoped.slice(1).split('/');
    const packageName = scope.slice(0, scope.lastIndexOf('.'));
    const candidates =
      leaf === undefined ? [scope] : [`${scope}.${leaf}`, `${packageName}.${leaf}`];
    const found = candidates.find((name) => enums.has(name) || messages.has(name));
    if (found === undefined) throw new Error(`unknown type ${scoped}`);
    return found;
  };
  for (const message of schema.messages) {
    let nextBit = 1;
    message.fields = message.fields.map((field) => {
      const type = resolve(field.type);
      const mapValue = field.mapValue === undefined ? undefined : resolve(field.mapValue);
      const typeKind = enums.has(type) ? 'enum' : field.typeKind;
      if (typeKind === 'message' || field.presence !== 'bits') {
        const presence = field.presence === 'bits' ? 'optional' : field.presence;
        return { ...field, type, mapValue, typeKind, presence };
      }
      const presenceBit = nextBit;
      nextBit *= 2;
      return { ...field, type, mapValue, typeKind, presenceBit };
    });
  }
  for (const service of schema.services) {
    service.methods.forEach((method, i) => {
      const request = resolve(method.request);
      service.methods[i] = { ...method, request, response: resolve(method.response) };
    });
  }
}
