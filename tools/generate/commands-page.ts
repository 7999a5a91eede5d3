// Generates the references of etcdctl and etcdutl from their command tables (npm run gen).

import type { AnyRow } from '../../src/cli/command/command-row.js';
import type { FlagRow } from '../../src/cli/command/flag-row.js';
import { ROOT as ETCDCTL } from '../../src/cli/etcdctl/commands/commands.js';
import { ROOT as ETCDUTL } from '../../src/cli/etcdutl/commands.js';

const ADDED = ' *(etcd-ts only)*';

/** Help text as Markdown: one line, with markup escaped outside code spans. */
function prose(help: string): string {
  return help
    .replace('cobrautl.Exits', 'exits') // A typo of Go etcd, which `--help` reproduces.
    .replace(/\s+/g, ' ')
    .replace(/`[^`]*`|[<*_[]/g, (match) => (match.length > 1 ? match : `\\${match}`))
    .trim();
}

function flagRow(flag: FlagRow): string {
  const short = flag.short === undefined ? '' : `-${flag.short}, `;
  const type = flag.type === 'bool' ? '' : ` ${flag.type}`;
  const standard = flag.standard === '' ? '' : `\`${flag.standard}\``;
  const more = flag.extensionHelp === undefined ? '' : `; ${prose(flag.extensionHelp)}${ADDED}`;
  const help = prose(flag.help).replaceAll('|', '\\|') + (flag.isExtension ? ADDED : more);
  return `| \`${short}--${flag.name}${type}\` | ${flag.isRequired ? 'required' : standard} | ${help} |\n`;
}

function flagTable(flags: readonly FlagRow[]): string {
  if (flags.length === 0) return '';
  return `\n| Flag | Default | Description |\n|---|---|---|\n${flags.map(flagRow).join('')}`;
}

function commandsOf({ commands = [] }: AnyRow): AnyRow[] {
  return [...commands].sort((a, b) => (a.name < b.name ? -1 : 1));
}

function section(command: AnyRow, parents: readonly string[], inherited: FlagRow[]): string {
  const path = [...parents, command.name];
  const heading = `\n${'#'.repeat(path.length)} ${path.slice(1).join(' ')}\n`;
  const shared = [...inherited, ...(command.sharedFlags ?? [])];
  if (command.commands !== undefined) {
    return [heading, ...commandsOf(command).map((row) => section(row, path, shared))].join('');
  }
  const usage = [...path, command.operands ?? ''].join(' ').trim();
  const examples = command.examples === undefined ? '' : `\n\n${command.examples.trimEnd()}`;
  return [
    heading,
    `\n${prose(command.summary)}${command.isExtension ? ADDED : ''}\n`,
    `\n\`\`\`text\n${usage}${examples}\n\`\`\`\n`,
    flagTable([...(command.flags ?? []), ...shared]),
  ].join('');
}

function page(root: AnyRow, introduction: string): string {
  const commands = commandsOf(root);
  const index = commands.map(({ name, summary, isExtension }) => {
    const text = prose(summary.replace(/ Use `.*/, ''));
    return `| [\`${name}\`](#${name}) | ${text}${isExtension ? ADDED : ''} |\n`;
  });
  return [
    `# ${root.name} reference\n\n${introduction}\n`,
    '`npm run gen` generates this page from the command table, which `--help` also prints.\n',
    `\n| Command | Description |\n|---|---|\n${index.join('')}`,
    `\n## Global flags\n${flagTable(root.sharedFlags ?? [])}`,
    ...commands.map((command) => section(command, [root.name], [])),
  ].join('');
}

/** The text of each page, by its path. */
export function commandPages(): Record<string, string> {
  return {
    'docs/reference/ETCDCTL.md': page(
      ETCDCTL,
      '`etcdctl` talks to a running cluster. A global flag can also be set as an environment variable, such as\n' +
        '`ETCDCTL_ENDPOINTS`. [Additional commands](COMMANDS.md) has examples of what etcd-ts adds.',
    ),
    'docs/reference/ETCDUTL.md': page(
      ETCDUTL,
      '`etcdutl` works on data directories, snapshots and [backups](../operating/BACKUP.md), without a server.\n' +
        '[Additional commands](COMMANDS.md#keys-in-a-snapshot-or-a-data-directory) has examples of `get`, `ls` and `du`.',
    ),
  };
}
