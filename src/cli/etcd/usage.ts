// What the server prints about itself: the usage behind a misused command line, in the shape of
// etcd's, the list of flags from the option table, and the version, whose first line programs read.

import { RELEASE, SERVER_VERSION, versionText } from '../../base/version.js';
import { GATES } from '../../config/feature-gates.js';
import type { OptionRow } from '../../config/option-row.js';
import { OPTION_GROUPS } from '../../config/options.js';

export const USAGE = `Usage:

  etcd [flags]
    Start an etcd server.

  etcd --version
    Show the version of etcd.

  etcd -h | --help
    Show the help information about etcd.

  etcd --config-file
    Path to the server configuration file. Most other flags and environment variables are then ignored.

  etcd gateway
    Run a TCP proxy that forwards client connections to reachable members.

  etcd grpc-proxy
    Run a gRPC proxy that coalesces watches, lease keep-alives and reads.
`;

export function version(): string {
  return (
    `etcd Version: ${versionText(SERVER_VERSION)}\nGit SHA: etcd-ts\n` +
    `Node Version: ${process.version}\nNode OS/Arch: ${process.platform}/${process.arch}\n` +
    // Last, and without the word "Version": scripts take the first line or search for that word.
    `etcd-ts Release: ${RELEASE}\n`
  );
}

export function help(): string {
  const groups = OPTION_GROUPS.map(
    ({ title, rows }) => `\n${title}:\n${rows.map(flagHelp).join('')}`,
  );
  return groups.join('');
}

function flagHelp(row: OptionRow): string {
  const gates = row.type === 'gates' ? gateLines().map((line) => `    ${line}\n`) : [];
  return `  --${row.name} '${row.standard}'\n    ${row.help}\n${gates.join('')}`;
}

/** As etcd lists them: `CompactHashCheck=true|false (ALPHA - default=false)`. */
export function gateLines(): string[] {
  return Object.entries(GATES).map(
    ([name, { stage, standard }]) => `${name}=true|false (${stage} - default=${standard})`,
  );
}
