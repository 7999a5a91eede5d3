// One run of a command: what it was told, the way to the cluster, and where its answers go.
//
// A command judges its operands first, then connects, naming what it will print: a format that
// cannot show it is refused before anything is changed. Code that only some runs need (the client,
// the formats) is loaded then.

import type { Client } from '../../client/client.js';
import type { CallParts } from '../command/execution.js';
import type { FlagRow } from '../command/flag-row.js';
import type { FlagValues } from '../command/flag-set.js';

import type { Output } from '../command/output.js';
import { loadPrinter } from '../printers/formats.js';
import type { Printer, ResultKind, Results } from '../printers/results.js';
import type { AnyRow } from '../command/command-row.js';
import type { CommandContext, FlagSide, Surroundings } from './command-context.js';
import { argumentBytes } from '../keys/argument-bytes.js';
import { ConnectionHints } from './connection-hints.js';

/** Calls without a limit of their own, in the sense of --command-timeout. */
export const UNLIMITED = { timeoutMs: Number.POSITIVE_INFINITY };

export class Invocation implements CommandContext {
  readonly root: AnyRow;
  readonly command: AnyRow;
  readonly names: readonly string[];
  readonly globalFlags: readonly FlagRow[];
  readonly operands: readonly string[];
  readonly args: readonly string[];
  readonly flags: FlagValues;
  readonly surroundings: Surroundings;
  readonly hints = new ConnectionHints(
    (line) => this.warn(line),
    (side) => this.flags.isDeclared(`${side}certs-dir`) && this.flags.isGiven(`${side}certs-dir`),
  );
  private printer: Printer = {};
  private readonly clients: Client[] = [];
  private hasReadEnvironment = false;
  private foundEndpoints: Promise<readonly string[]> | undefined;

  constructor(parts: CallParts, surroundings: Surroundings) {
    this.root = parts.root;
    this.command = parts.command;
    this.names = parts.names;
    this.globalFlags = parts.globalFlags;
    this.operands = parts.operands;
    this.args = parts.args;
    this.flags = parts.flags;
    this.surroundings = surroundings;
  }

  get out(): Output {
    return this.surroundings.out;
  }

  get errors(): Output {
    return this.surroundings.errors;
  }

  /** Operands that are keys or values: their bytes, one a character. */
  get byteOperands(): readonly string[] {
    return argumentBytes(this.operands);
  }

  /** Whether Go etcd lacks the command, so that its errors need not look like Go's. */
  get isExtension(): boolean {
    const top = this.root.commands?.find(({ name }) => name === this.names[1]);
    return top?.isExtension === true || this.command.isExtension === true;
  }

  get format(): string {
    return this.flags.text('write-out');
  }

  /** What a short command's calls may take; it starts when it is asked for. */
  get limit(): { readonly timeoutMs: number } {
    return { timeoutMs: this.flags.durationMs('command-timeout') };
  }

  /** For long calls, and for those that Go's etcdctl lets wait, on which scripts rely: no default applies. */
  get givenLimit(): { readonly timeoutMs: number } {
    const { limit } = this;
    return this.flags.isGiven('command-timeout') && limit.timeoutMs > 0 ? limit : UNLIMITED;
  }

  /** A client of the cluster that the flags and the environment name, or of `endpoints`. */
  async connect(prints: ResultKind | undefined, endpoints?: readonly string[]): Promise<Client> {
    await this.prepare(prints);
    return this.open(endpoints, '');
  }

  /** A client of the cluster that the flags `--dest-…` are about. */
  async connectDestination(endpoint: string): Promise<Client> {
    await this.prepare(undefined);
    return this.open(
      endpoint.split(',').map((one) => one.trim()),
      'dest-',
    );
  }

  /** Where the cluster is, after `prepare`; DNS is asked once. */
  async endpoints(): Promise<readonly string[]> {
    const { findEndpoints } = await import('./endpoints.js');
    this.foundEndpoints ??= findEndpoints(this);
    // Scripts leave a comma at the end.
    return (await this.foundEndpoints).filter((endpoint) => endpoint !== '');
  }

  private async open(endpoints: readonly string[] | undefined, side: FlagSide): Promise<Client> {
    const { createClient } = await import('./connect.js');
    const client = await createClient(this, endpoints ?? (await this.endpoints()), side);
    this.clients.push(client);
    // `doctor` and `top` have the causes in their reports.
    if (!['doctor', 'top'].includes(this.command.name)) this.hints.add(client, side);
    return client;
  }

  /** Reads the environment and loads the format: what comes before the first client. */
  async prepare(prints: ResultKind | undefined): Promise<void> {
    if (!this.hasReadEnvironment) {
      const { readEnvironment } = await import('./environment.js');
      this.hasReadEnvironment = true;
      readEnvironment(this);
    }
    this.printer = await loadPrinter(this.format, prints);
  }

  print<K extends ResultKind>(kind: K, result: Results[K]): void {
    const { out, errors } = this;
    this.printer[kind]?.(result, { out, errors, hex: this.flags.boolean('hex') });
    out.flush();
    errors.flush();
  }

  /** A line that is the same in every format. */
  say(line: string): void {
    this.out.line(line);
    this.out.flush();
  }

  warn(line: string): void {
    this.errors.line(line);
    this.errors.flush();
  }

  close(): void {
    for (const client of this.clients) client.close();
  }
}
