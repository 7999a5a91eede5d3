// From the arguments of a program to its exit code: finds the command, reads its flags, runs it.
//
// Everything that a command needs is loaded when it runs. What goes wrong is one line on stderr,
// `Error: …`, and an exit code that scripts know; a misused command line also gets the usage.
// Source: spf13/cobra command.go.

import { resolverProcess } from '../../host/node/dns/resolver-process.js';
import { commandOf, findCommand, flagsOf, operandsOf, unknownSubcommand } from './command-line.js';
import type { AnyRow, CommandRow } from './command-row.js';
import { ExitCode, type Failure } from './failure.js';
import type { FlagRow } from './flag-row.js';
import { FlagValues, type ParsedFlags, parseFlags } from './flag-set.js';
import { quote } from './go-text.js';
import { helpText, usageText } from './help-text.js';
import { Output, type Outputs } from './output.js';
import { strayWarning } from '../../base/stray-characters.js';
import { commandHint, flagHint } from './suggestions.js';
import { refuseFlagValueInRange, refuseSurplus } from './surplus.js';

const PATH_OR_NAME = /(dir|file|cert|key|name|namespace|prefix|token|user|cluster|srv)$/;

/** What a command was told. */
export interface CallParts {
  /** The program's command tree and the running command. Handlers do not import them. */
  readonly root: AnyRow;
  readonly command: AnyRow;
  /** `etcdctl`, `lease`, `grant` */
  readonly names: readonly string[];
  /** Flags that the environment may give. */
  readonly globalFlags: readonly FlagRow[];
  readonly operands: readonly string[];
  /** Everything behind the name of the program, as it was typed. */
  readonly args: readonly string[];
  readonly flags: FlagValues;
}

export interface Program<Call> {
  readonly root: CommandRow<Call>;
  /** What the scripts of shells ask, if there are any; no help shows it. */
  readonly complete?: CommandRow<Call>;
  readonly outputs: Outputs;
  readonly callOf: (parts: CallParts) => Call;
  /** Throws what is neither a failure nor the world's: a fault of this program. */
  readonly failureOf: (error: unknown, call: Call) => Promise<Failure>;
  readonly close: (call: Call) => void;
}

export function standardOutputs(): Outputs {
  return {
    out: new Output((bytes) => process.stdout.write(bytes)),
    errors: new Output((bytes) => process.stderr.write(bytes)),
  };
}

function exitAfterWriteError({ code, message }: NodeJS.ErrnoException): void {
  if (code !== 'EPIPE')
    process.stderr.write(`Error: cannot write to standard output: ${message}\n`);
  process.exit(ExitCode.error);
}

/** Runs the program on this process' arguments, and ends the process. */
export function runToExit<Call>(program: Program<Call>): void {
  resolverProcess.isAllowed = true;
  const { out, errors } = program.outputs;
  // A reader that has seen enough (`etcdctl get … | head`) ends the program, as it ends others.
  process.stdout.on('error', exitAfterWriteError);
  void execute(program, process.argv.slice(2)).then((exitCode) => {
    out.flush();
    errors.flush();
    process.stdout.write('', (error?: NodeJS.ErrnoException | null) => {
      // The command has finished, so a reader that has left does not change its exit status.
      if (error && error.code !== 'EPIPE') exitAfterWriteError(error);
      process.stderr.write('', () => process.exit(exitCode));
    });
  });
}

async function execute<Call>(program: Program<Call>, args: readonly string[]): Promise<number> {
  const { root, complete, outputs } = program;
  // What a shell asks about may look like flags of ours.
  const found =
    complete !== undefined && args[0] === complete.name
      ? { path: [root, complete], args: ['--', ...args.slice(1)] }
      : findCommand(root, args);
  const seeHelp = `Run '${root.name} --help' for usage.\n`;
  if (typeof found === 'string') return refuse(outputs, found, seeHelp);
  const { path } = found;
  const rows = flagsOf(path);
  const typed = parseFlags(rows, found.args, path.at(-1)?.takesNegativeNumbers);
  if (typeof typed === 'string') {
    // After a mistyped subcommand, its flags are unknown too.
    const hint = commandHint(path, operandsOf(path, found.args)[0] ?? '') || flagHint(rows, typed);
    return refuse(outputs, typed + hint, `${usageText(path)}\n`);
  }
  const parsed = withDataDirOperand(commandOf(path), typed);
  const { load } = commandOf(path);
  // Go etcd prints the group's help and succeeds, which hides a typo from a script.
  if (load === undefined && !parsed.wantsHelp && (parsed.operands[0] ?? 'help') !== 'help')
    return refuse(outputs, unknownSubcommand(path, parsed.operands[0]), seeHelp);
  if (parsed.wantsHelp || load === undefined) {
    outputs.out.write(helpText(path));
    return ExitCode.success;
  }
  const complaint = operandComplaint(path, parsed.operands) ?? absenceOf(rows, parsed.given);
  if (complaint !== undefined) return refuse(outputs, complaint, `${usageText(path)}\n`);
  for (const [name, value] of parsed.given) {
    const warning = PATH_OR_NAME.test(name) ? strayWarning(`--${name}`, value) : undefined;
    if (warning !== undefined) outputs.errors.line(`Warning: ${warning}`);
  }
  outputs.errors.flush();
  const names = path.map((row) => row.name);
  const call = program.callOf({
    root,
    command: commandOf(path),
    names,
    globalFlags: path.slice(0, -1).flatMap((row) => row.sharedFlags ?? []),
    operands: parsed.operands,
    args,
    flags: new FlagValues(rows, parsed.given),
  });
  try {
    refuseSurplus({ ...commandOf(path), name: names.slice(1).join(' ') }, parsed.operands, args);
    refuseFlagValueInRange(commandOf(path), typed);
    const run = await load();
    if (commandOf(path).isBulk) (await import('./bulk-tuning.js')).tuneForBulkData();
    await run(call);
    return ExitCode.success;
  } catch (error) {
    const failure = await program.failureOf(error, call);
    if (failure.message !== '') outputs.errors.line(`Error: ${failure.message}`);
    return failure.exitCode;
  } finally {
    program.close(call);
  }
}

/** A command that requires --data-dir, and has no operands of its own, takes the directory as one. */
function withDataDirOperand({ flags, operands }: AnyRow, parsed: ParsedFlags): ParsedFlags {
  const isRequired = flags?.some((row) => row.name === 'data-dir' && row.isRequired);
  const isMissing = isRequired && !parsed.given.has('data-dir');
  if (!isMissing || operands !== undefined || parsed.operands.length !== 1) return parsed;
  const given = new Map([...parsed.given, ['data-dir', parsed.operands[0]]]);
  return { ...parsed, operands: [], given };
}

function refuse({ errors }: Outputs, complaint: string, more: string): number {
  errors.line(`Error: ${complaint}`);
  errors.write(more);
  return ExitCode.error;
}

function operandComplaint(
  path: readonly AnyRow[],
  operands: readonly string[],
): string | undefined {
  const { operandCount, operandWords } = commandOf(path);
  if (operandCount !== undefined && operands.length !== operandCount) {
    return `accepts ${operandCount} arg(s), received ${operands.length}`;
  }
  const wrong = operands.find((operand) => operandWords?.includes(operand) === false);
  if (wrong === undefined) return undefined;
  return `invalid argument ${quote(wrong)} for ${quote(path.map((row) => row.name).join(' '))}`;
}

/** The complaint about flags that nothing runs without. */
function absenceOf(
  rows: readonly FlagRow[],
  given: ReadonlyMap<string, string>,
): string | undefined {
  const missing = rows.filter((row) => row.isRequired === true && !given.has(row.name));
  if (missing.length === 0) return undefined;
  const names = missing.map((row) => quote(row.name)).sort();
  return `required flag(s) ${names.join(', ')} not set`;
}
