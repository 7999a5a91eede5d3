// How names of the schema become names of the generated modules.

/** The services that Go etcd does not have. */
export const EXTENSION_PACKAGE = 'etcdts.v1';

const WORDS = /[A-Z]{2,}s?(?![a-z])|[A-Z]?[a-z0-9]+|[A-Z]+/g;

/** camelCase, upper-case runs as one word: `peerURLs` → `peerUrls`, `member_ID` → `memberId`. */
export function camel(name: string): string {
  const words = name.match(WORDS) ?? [];
  return words.map((word, i) => (i === 0 ? word.toLowerCase() : capital(word))).join('');
}

/** Protobuf's own JSON name: underscores go and raise the letter behind, nothing else changes. */
export function jsonName(name: string): string {
  return name.replace(/_+(.)/g, (_, letter: string) => letter.toUpperCase());
}

/** Name of an enum's value without the prefix that repeats the enum's name. */
export function valueName(name: string, prefix: string): string {
  return camel(name.startsWith(prefix) ? name.slice(prefix.length) : name);
}

/** Type name: the one lower-case message of etcd (snappb.snapshot) is raised. */
export function typeName(name: string): string {
  return name.slice(0, 1).toUpperCase() + name.slice(1);
}

/** Module of a package: `grpc.health.v1` lives in `health`, `etcdts.v1` in `etcdts`. */
export function moduleName(packageName: string): string {
  if (packageName === EXTENSION_PACKAGE) return 'etcdts';
  return packageName === 'grpc.health.v1' ? 'health' : packageName;
}

function capital(word: string): string {
  return word.slice(0, 1).toUpperCase() + word.slice(1).toLowerCase();
}
