// How similar two names are, for suggestions after a typing error.

const DISTANCE_MAX = 2;
/** A short name is near too many others. */
const CHARACTERS_PER_EDIT = 4;

/** The first of the most similar names, if a typing error explains the difference. */
export function nearestName<Name extends string>(
  typed: string,
  names: readonly Name[],
): Name | undefined {
  let nearest: Name | undefined;
  let distanceMax = Math.min(DISTANCE_MAX, Math.floor(typed.length / CHARACTERS_PER_EDIT));
  for (const name of names) {
    if (Math.abs(name.length - typed.length) > distanceMax) continue;
    const distance = typingDistance(name, typed);
    if (distance > distanceMax) continue;
    nearest = name;
    distanceMax = distance - 1;
  }
  return nearest;
}

/** Two swapped letters count as one edit. */
function typingDistance(a: string, b: string): number {
  const letters = (name: string): string => [...name].sort().join('');
  const distance = editDistance(a, b);
  return distance === 2 && letters(a) === letters(b) ? 1 : distance;
}

/** Levenshtein's: insertions, deletions and replacements of one character. */
export function editDistance(a: string, b: string): number {
  let previous = Array.from({ length: b.length + 1 }, (_, i) => i);
  for (let i = 1; i <= a.length; i++) {
    const row = [i];
    for (let j = 1; j <= b.length; j++) {
      const replaced = (previous[j - 1] ?? 0) + (a[i - 1] === b[j - 1] ? 0 : 1);
      row.push(Math.min(replaced, (previous[j] ?? 0) + 1, (row[j - 1] ?? 0) + 1));
    }
    previous = row;
  }
  return previous[b.length] ?? 0;
}
