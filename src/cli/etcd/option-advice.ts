// Advice for a name that is not an option. It is the same for a flag, a variable and a key of the
// configuration file.

import { isNearName } from '../../config/option-row.js';
import { type OptionName, OPTIONS } from '../../config/options.js';
import { nearestName } from '../command/edit-distance.js';
import { explainRemoved } from './removed-options.js';

/** `spell` writes the name of an option as the user has to. */
export function unknownOptionAdvice(
  name: string,
  spell: (option: string) => string,
): string | undefined {
  const dashed = withDashes(name);
  const removed = explainRemoved(dashed);
  if (removed !== undefined) return removed;
  const nearest = nearestOption(dashed);
  return nearest && `did you mean ${spell(nearest)}?`;
}

/** For an argument that is not a flag: a proxy's command, or an option without its dashes. */
export function operandAdvice(operand: string): string | undefined {
  const command = nearestName(operand, ['gateway', 'grpc-proxy']);
  if (command !== undefined) return `did you mean etcd ${command}?`;
  const option = nearestOption(withDashes(operand.split('=')[0]));
  return option && `did you mean --${option}?`;
}

/** A few flags have no key in the configuration file. */
export function unknownKeyAdvice(key: string): string | undefined {
  const nearest = nearestOption(withDashes(key));
  const place = OPTIONS.find(({ name }) => name === nearest)?.inFile;
  if (place !== '') return unknownOptionAdvice(key, (option) => place ?? option);
  return nearest === 'discovery-fallback'
    ? 'discovery-fallback was removed with the v2 proxy; delete the key'
    : `--${nearest} has no key in the configuration file; it is a command-line flag`;
}

export function withDashes(name: string): string {
  return name.toLowerCase().replaceAll('_', '-');
}

export function nearestOption(name: string): OptionName | undefined {
  const names = OPTIONS.map((row) => row.name);
  return names.find((option) => isNearName(option, name)) ?? nearestName(name, names);
}
