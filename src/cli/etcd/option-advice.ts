// Advice for a name that is not an option. It is the same for a flag, a variable and a key of the
// configuration file.

import { isNearName } from '../../config/option-row.js';
import { OPTIONS } from '../../config/options.js';
import { editDistance } from '../command/edit-distance.js';
import { explainRemoved } from './removed-options.js';

/** Two swapped letters count as two. */
const DISTANCE_MAX = 2;
/** A short name is near too many others. */
const CHARACTERS_PER_EDIT = 4;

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

/** A few flags have no key in the configuration file. */
export function unknownKeyAdvice(key: string): string | undefined {
  const nearest = nearestOption(withDashes(key));
  const place = OPTIONS.find(({ name }) => name === nearest)?.inFile;
  if (place !== '') return unknownOptionAdvice(key, (option) => place ?? option);
  return nearest === 'discovery-fallback'
    ? 'discovery-fallback was removed with the v2 proxy; delete the key'
    : `--${nearest} has no key in the configuration file; it is a command-line flag`;
}

function withDashes(name: string): string {
  return name.toLowerCase().replaceAll('_', '-');
}

function nearestOption(name: string): string | undefined {
  let nearest: string | undefined;
  let distanceMax = Math.min(DISTANCE_MAX, Math.floor(name.length / CHARACTERS_PER_EDIT));
  for (const { name: option } of OPTIONS) {
    if (isNearName(option, name)) return option;
    if (Math.abs(option.length - name.length) > distanceMax) continue;
    const distance = editDistance(option, name);
    if (distance > distanceMax) continue;
    nearest = option;
    distanceMax = distance - 1;
  }
  return nearest;
}
