// What a request asks for: path, query, and the host where the form of proxies names it
// (`GET http://host/path`).
//
// A path comes in two forms. Who answers reads the one that is meant; routes are found by the one
// that was sent, part by part, where `%2F` is no slash. Source: RFC 9112 §3.2; what is accepted, and
// what it then means, is Go's (net/url, ParseRequestURI).

export interface HttpTarget {
  /** '': the target does not say. */
  readonly host: string;
  readonly encodedPath: string;
  /** As latin1. */
  readonly path: string;
  /** Not decoded. */
  readonly query: string;
}

export const NO_TARGET: HttpTarget = { host: '', encodedPath: '', path: '', query: '' };

const SCHEME = /^[A-Za-z][A-Za-z0-9+.-]*:/;
const BROKEN_CODE = /%(?![0-9A-Fa-f]{2})/;
const HOST = /^(?:\[[\w.:%~-]*\]|[\w!$&'()*+,\-.;=~<>"%\x80-\xff]*)(?::\d*)?$/;
/** Letters of a host stand for themselves. */
const ENCODED_LETTER = /%(?!25|[89A-Fa-f][0-9A-Fa-f])/;

/** undefined: it is none. */
export function parseTarget(target: string): HttpTarget | undefined {
  const start = SCHEME.exec(target)?.[0].length ?? 0;
  const mark = target.indexOf('?', start);
  const end = mark < 0 ? target.length : mark;
  const query = target.slice(end + 1);
  const rest = target.slice(start, end);
  if (!rest.startsWith('/')) {
    // `*` is the server as such; `http:x` names a path no more than `http:` does.
    const path = target === '*' ? target : '';
    return path !== '' || start > 0 ? { ...NO_TARGET, encodedPath: path, path, query } : undefined;
  }
  if (start === 0 || !rest.startsWith('//')) return targetOf('', rest, query);
  const slash = rest.indexOf('/', 2);
  const pathAt = slash < 0 ? rest.length : slash;
  const authority = rest.slice(2, pathAt);
  // Who asks may stand before it.
  const host = authority.slice(authority.lastIndexOf('@') + 1);
  if (!HOST.test(host) || ENCODED_LETTER.test(host)) return undefined;
  return targetOf(host, rest.slice(pathAt), query);
}

function targetOf(host: string, encodedPath: string, query: string): HttpTarget | undefined {
  if (BROKEN_CODE.test(encodedPath)) return undefined;
  const path = encodedPath.replace(/%(..)/g, (_code, digits) => characterOf(digits));
  return { host, encodedPath, path, query };
}

/** The path with its parts decoded: a slash within one stays `%2F`. */
export function decodeParts(encodedPath: string): string {
  return encodedPath.replace(/%(..)/g, (code, digits) => {
    return code.toUpperCase() === '%2F' ? code : characterOf(digits);
  });
}

function characterOf(digits: string): string {
  return String.fromCharCode(Number.parseInt(digits, 16));
}

/** Resolves `.`, `..` and repeated slashes, as Go's path.Clean does for an absolute path. */
export function cleanPath(path: string): string {
  const parts: string[] = [];
  for (const part of path.split('/')) {
    if (part === '..') parts.pop();
    else if (part !== '' && part !== '.') parts.push(part);
  }
  return `/${parts.join('/')}`;
}
