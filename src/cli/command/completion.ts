// Completion in shells: scripts for them, and what those scripts ask.
//
// A script asks `etcdctl __complete WORDS…`; the last word is the one being typed. The answer is a
// candidate a line, behind a tab what it means, and at the end `:4`: no names of files. So the
// scripts are short and know no command.

import { commandOf, findCommand, flagsOf } from './command-line.js';
import type { AnyRow } from './command-row.js';

/** Stands for the program's name in the scripts. */
const NAME = /@NAME@/g;

const BASH = `# bash completion for @NAME@
_@NAME@() {
  local candidate word i n=-1 line=\${COMP_LINE:0:COMP_POINT} words=()
  # Bash splits words at ":" and "=". Join the parts that no blank separates.
  for ((i = 0; i <= COMP_CWORD; i++)); do
    word=\${COMP_WORDS[i]}
    [[ $i -gt 0 && $line == [![:space:]]* ]] || n=$((n + 1))
    words[n]+=$word
    line=\${line#*"$word"}
  done
  # Bash replaces only the text after the last separator.
  [[ $word == *[:=] ]] && word=
  local kept=\${words[n]%"$word"}
  COMPREPLY=()
  while IFS=$'\\t' read -r candidate _; do
    [[ $candidate == :* ]] || COMPREPLY+=("\${candidate#"$kept"}")
  done < <("\${words[0]}" __complete "\${words[@]:1}" 2>/dev/null)
  [[ \${COMPREPLY[0]} == */ ]] && compopt -o nospace 2>/dev/null
  return 0
}
complete -o default -F _@NAME@ @NAME@`;

const ZSH = `#compdef @NAME@
_@NAME@() {
  local -a candidates
  local candidate meaning
  while IFS=$'\\t' read -r candidate meaning; do
    [[ $candidate == :* ]] || candidates+=("$candidate:$meaning")
  done < <("\${words[1]}" __complete "\${(@)words[2,CURRENT]}" 2>/dev/null)
  _describe @NAME@ candidates
}
compdef _@NAME@ @NAME@`;

const FISH = `# fish completion for @NAME@
function __@NAME@_complete
  set -l words (commandline -opc)
  set -l typed (commandline -ct)
  $words[1] __complete $words[2..-1] "$typed" 2>/dev/null | string match -v ':*'
end
complete -c @NAME@ -f -a '(__@NAME@_complete)'`;

const POWERSHELL = `# PowerShell completion for @NAME@
Register-ArgumentCompleter -Native -CommandName @NAME@ -ScriptBlock {
  param($typed, $line)
  $words = @($line.CommandElements | Select-Object -Skip 1 | ForEach-Object { "$_" })
  if ($typed -ne '') { $words = @($words | Select-Object -SkipLast 1) }
  @NAME@ __complete @words "$typed" 2>$null | Where-Object { $_ -notlike ':*' } | ForEach-Object {
    $name, $meaning = $_ -split "\`t", 2
    if (-not $meaning) { $meaning = $name }
    [System.Management.Automation.CompletionResult]::new($name, $name, 'ParameterValue', $meaning)
  }
}`;

const SCRIPTS: Readonly<Record<string, string>> = {
  bash: BASH,
  zsh: ZSH,
  fish: FISH,
  powershell: POWERSHELL,
};

export function completionScript(program: string, shell: string): string {
  return (SCRIPTS[shell] ?? '').replace(NAME, program);
}

const NO_FILE_NAMES = ':4';

/** Words that the value of a flag may be. */
const VALUES: Readonly<Record<string, readonly string[]>> = {
  consistency: ['l', 's'],
  order: ['ASCEND', 'DESCEND'],
  'sort-by': ['CREATE', 'KEY', 'MODIFY', 'VALUE', 'VERSION'],
  'write-out': ['fields', 'json', 'protobuf', 'simple', 'table', 'yaml'],
};

/** The lines that answer a script; `words` are those behind the program's name. */
export function completionLines(
  root: AnyRow,
  words: readonly string[],
  operands: readonly string[] = [],
): string[] {
  const typed = words.at(-1) ?? '';
  const candidates = [...candidatesFor(root, words.slice(0, -1), typed), ...operands];
  return [...candidates.filter((candidate) => candidate.startsWith(typed)), NO_FILE_NAMES];
}

function candidatesFor(root: AnyRow, before: readonly string[], typed: string): string[] {
  const found = findCommand(root, before);
  if (typeof found === 'string') return [];
  const { path } = found;
  const flags = flagsOf(path).sort((a, b) => (a.name < b.name ? -1 : 1));
  if (typed.startsWith('-')) return flags.map((row) => `--${row.name}\t${row.help}`);
  const last = before.at(-1) ?? '';
  const asked = flags.find((row) => last === `--${row.name}` || last === `-${row.short ?? ' '}`);
  if (asked !== undefined && asked.type !== 'bool') return [...(VALUES[asked.name] ?? [])];
  const { commands = [], operandWords = [] } = commandOf(path);
  return [...commands.map((row) => `${row.name}\t${row.summary}`).sort(), ...operandWords];
}
