// The help of a command, laid out as cobra lays it out, so that what people and scripts read stays
// where it was. Source: spf13/cobra command.go (templates), spf13/pflag flag.go (FlagUsages).

import { commandOf, findCommand, ownFlagsOf } from './command-line.js';
import type { AnyRow, CommandGroup } from './command-row.js';
import type { FlagRow } from './flag-row.js';
import { quote } from './go-text.js';
import type { Outputs } from './output.js';

const GROUPS: Readonly<Record<CommandGroup, string>> = {
  keys: 'Key-value commands',
  cluster: 'Cluster maintenance commands',
  concurrency: 'Concurrency commands',
  authentication: 'Authentication commands',
  utility: 'Utility commands',
};

/** Names of commands are padded to at least so many columns. */
const NAME_COLUMNS_MIN = 11;

/** What --help prints. */
export function helpText(path: readonly AnyRow[]): string {
  const [root] = path;
  const usage = usageText(path);
  if (root?.describesCommands !== true) return usage;
  const command = commandOf(path);
  const text = `${command.description ?? command.summary}\n\n${usage}`;
  if (root.hasOptionsCommand !== true) return text;
  const hint = `Use "${root.name} options" for a list of global command-line options`;
  return `${text}${hint} (applies to all commands).\n`;
}

/** The command `help`: on the command that these words name. */
export function printHelp(root: AnyRow, words: readonly string[], { out, errors }: Outputs): void {
  const found = findCommand(root, words);
  if (typeof found !== 'string') {
    out.write(helpText(found.path));
    return;
  }
  errors.line(`Unknown help topic [${words.map((word) => `\`${word}\``).join(' ')}]`);
  errors.write(usageText([root]));
}

/** The part of it that a misused command line gets to see. */
export function usageText(path: readonly AnyRow[]): string {
  const command = commandOf(path);
  const names = path.map((row) => row.name).join(' ');
  const parts = [`Usage:\n  ${usageLine(command, names)}`];
  if (command.examples !== undefined) parts.push(`Examples:\n${command.examples}`);
  const isGrouped = command.commands?.some((row) => row.group !== undefined) === true;
  if (path.length === 1 && isGrouped) parts.push(...groupsOf(command));
  else if (command.commands !== undefined) {
    const standard = command.commands.filter((row) => !row.isExtension);
    parts.push(`Available Commands:\n${commandLines(command, standard)}`);
  }
  const extensions = command.commands?.filter((row) => row.isExtension) ?? [];
  if (extensions.length > 0) parts.push(`etcd-ts commands\n${commandLines(command, extensions)}`);
  const shown = path[0]?.hasOptionsCommand === true ? path.slice(1) : path;
  if (shown.length > 0) {
    parts.push(`Flags:\n${flagLines(ownFlagsOf(path))}`);
    const shared = shown.slice(0, -1).flatMap((row) => row.sharedFlags ?? []);
    if (shared.length > 0) parts.push(`Global Flags:\n${flagLines(shared)}`);
  }
  if (command.commands !== undefined) {
    parts.push(`Use "${names} [command] --help" for more information about a command.`);
  }
  return `${parts.join('\n\n')}\n`;
}

function usageLine(command: AnyRow, names: string): string {
  if (command.commands !== undefined) return `${names} [command]`;
  const line = command.operands === undefined ? names : `${names} ${command.operands}`;
  return command.operandWords === undefined ? `${line} [flags]` : line;
}

function groupsOf(root: AnyRow): string[] {
  return Object.entries(GROUPS).map(([group, title]) => {
    const commands = (root.commands ?? []).filter((row) => row.group === group && !row.isExtension);
    return `${title}\n${commandLines(root, commands)}`;
  });
}

function commandLines(parent: AnyRow, commands: readonly AnyRow[]): string {
  const lengths = (parent.commands ?? [])
    .filter((row) => !row.isExtension || commands.includes(row))
    .map((row) => row.name.length);
  const columns = Math.max(NAME_COLUMNS_MIN, ...lengths);
  return [...commands]
    .sort((a, b) => (a.name < b.name ? -1 : 1))
    .map((row) => `  ${row.name.padEnd(columns)} ${row.summary}`)
    .join('\n');
}

export function flagLines(rows: readonly FlagRow[]): string {
  const standard = alignedFlags(rows.filter((row) => !row.isExtension));
  const extensions = alignedFlags(rows.flatMap(extensionOf));
  return extensions === '' ? standard : `${standard}\n\netcd-ts flags\n${extensions}`;
}

function extensionOf(row: FlagRow): FlagRow[] {
  if (row.extensionHelp !== undefined) return [{ ...row, help: row.extensionHelp, standard: '' }];
  return row.isExtension ? [row] : [];
}

function alignedFlags(rows: readonly FlagRow[]): string {
  const heads = new Map(rows.map((row) => [row, flagHead(row)]));
  const columns = Math.max(...[...heads.values()].map((head) => head.length));
  return [...rows]
    .sort((a, b) => (a.name < b.name ? -1 : 1))
    .map((row) => `${(heads.get(row) ?? '').padEnd(columns)}   ${row.help}${standardOf(row)}`)
    .join('\n');
}

function flagHead(row: FlagRow): string {
  const short = row.short === undefined ? '    ' : `-${row.short}, `;
  const type = row.type === 'bool' ? '' : ` ${row.type}`;
  return `  ${short}--${row.name}${type}`;
}

function standardOf(row: FlagRow): string {
  if (row.standard === '') return '';
  if (row.type === 'string') return ` (default ${quote(row.standard)})`;
  return ` (default ${row.type === 'strings' ? `[${row.standard}]` : row.standard})`;
}
