// The web console below /console/: a page for people, of a few files that the build has made.
//
// Nothing of the store is in them, nor in `times`, which says when revisions were written. What the
// page shows it asks for through the gateway, with the rights of whoever looks at it, so it is
// there only where the gateway is. It shows keys and values that anybody may have written: the
// headers forbid the browser to run, load or send to anything that is not this server's (or another
// member's, whose health the page asks for), and to show the page inside of another one.

import { EMPTY_BYTES, utf8 } from '../../base/bytes.js';
import { crc32c } from '../../base/crc32c.js';
import type { HttpExchange, HttpHeader } from '../../rpc/http/http-exchange.js';
import type { HttpRoutes } from '../../rpc/http/http-routes.js';
import { NO_SNIFF, plainError } from '../../rpc/http/plain-error.js';
import { isManualFile, ManualPack, type ReadManualPack } from '../console/manual-pack.js';
import { takesGzip } from './metrics-page.js';
import { RevisionTimes } from './revision-times.js';
import type { MemberView } from '../server-views.js';

const PATH = '/console/';
const PAGE = 'index.html';
const TIMES = 'times';
const FILE_TYPES: Readonly<Record<string, string>> = {
  [PAGE]: 'text/html; charset=utf-8',
  'console.js': 'text/javascript; charset=utf-8',
  'console.css': 'text/css; charset=utf-8',
  'icon.svg': 'image/svg+xml',
  'licenses.txt': 'text/plain; charset=utf-8',
};
const TYPES: Readonly<Record<string, string>> = { ...FILE_TYPES, [TIMES]: 'application/json' };
/** For the manual's files. Those with another extension are chunks of the script. */
const EXTENSION_TYPES: Readonly<Record<string, string>> = {
  json: 'application/json',
  css: 'text/css; charset=utf-8',
  png: 'image/png',
  jpg: 'image/jpeg',
  svg: 'image/svg+xml',
};
/** Of a member; what else it might say goes into no header. */
const ORIGIN = /^https?:\/\/[\w.-]+(:\d+)?$|^https?:\/\/\[[\da-f:.]+\](:\d+)?$/i;

/** File contents by name. */
type ConsoleFiles = Readonly<Record<string, string>>;

export function addConsole(
  routes: HttpRoutes,
  server: MemberView,
  files: ConsoleFiles,
  readManualPack?: ReadManualPack,
): void {
  const manual = readManualPack && new ManualPack(readManualPack, server.host.compression);
  const page = new ConsolePage(server, files, manual);
  routes.below(PATH, (exchange) => page.answer(exchange));
  // Relative, because a proxy may serve the member under a path.
  const location: HttpHeader = ['Location', 'console/'];
  routes.any('/console', (exchange) => exchange.respond(307, [location], EMPTY_BYTES));
  routes.any('/', (exchange) => {
    if (wantsHtml(exchange)) exchange.respond(307, [location, ['Vary', 'Accept']], EMPTY_BYTES);
    else plainError(exchange, 404, '404 page not found\n');
  });
}

/** Whether a browser is navigating. Programs accept any type, or name another one. */
export function wantsHtml(exchange: HttpExchange): boolean {
  if (exchange.method !== 'GET' && exchange.method !== 'HEAD') return false;
  return (exchange.header('accept') ?? '').split(',').some((range) => {
    const [type, ...parameters] = range.split(';').map((part) => part.trim().toLowerCase());
    return type === 'text/html' && !parameters.some((one) => /^q=0(\.0*)?$/.test(one));
  });
}

class ConsolePage {
  private readonly server: MemberView;
  private readonly files: ReadonlyMap<string, string>;
  /** Files are encoded on first use, to keep start-up fast. */
  private readonly encoded = new Map<string, Uint8Array>();
  private readonly manual: ManualPack | undefined;
  private readonly times: RevisionTimes;

  constructor(server: MemberView, files: ConsoleFiles, manual: ManualPack | undefined) {
    const { clock, timers } = server.host;
    const newest = (): number | undefined =>
      server.isRunning() ? server.state.store.currentRevision : undefined;
    this.server = server;
    this.files = new Map(Object.entries(files));
    this.manual = manual;
    this.times = new RevisionTimes({ clock, timers, newest });
  }

  answer(exchange: HttpExchange): void {
    const name = exchange.path.slice(PATH.length) || PAGE;
    const { method } = exchange;
    const text = this.files.get(name);
    if (text === undefined && !Object.hasOwn(TYPES, name) && !isManualFile(name))
      plainError(exchange, 404, '404 page not found\n');
    else if (method !== 'GET' && method !== 'HEAD') {
      plainError(exchange, 405, 'Method Not Allowed\n', [['Allow', 'GET, HEAD']]);
    } else if (name === TIMES) this.sendTimes(exchange);
    else if (text !== undefined) this.sendFile(exchange, name, text);
    else if (isManualFile(name)) this.sendManualFile(exchange, name);
    else plainError(exchange, 404, 'the web console files are not installed\n');
  }

  private sendFile(exchange: HttpExchange, name: string, text: string): void {
    const isGzip = takesGzip(exchange.header('accept-encoding') ?? '');
    const key = isGzip ? `${name}.gz` : name;
    const bytes =
      this.encoded.get(key) ??
      (isGzip ? this.server.host.compression.gzip(utf8(text)) : utf8(text));
    this.encoded.set(key, bytes);
    this.send(exchange, name, bytes, isGzip);
  }

  private sendManualFile(exchange: HttpExchange, name: string): void {
    const isGzip = takesGzip(exchange.header('accept-encoding') ?? '');
    const file = this.manual?.file(name, isGzip);
    if (file === undefined) plainError(exchange, 404, '404 page not found\n');
    else if (file instanceof Error)
      plainError(exchange, 404, `the manual is unavailable: ${file.message}\n`);
    else this.send(exchange, name, file, isGzip);
  }

  private sendTimes(exchange: HttpExchange): void {
    const oldest = Math.max(1, this.server.state.store.compactRevision);
    this.send(exchange, TIMES, utf8(`{"oldest":${oldest},${this.times.fields()}}\n`));
  }

  private send(exchange: HttpExchange, name: string, bytes: Uint8Array, isGzip = false): void {
    const tag = `"${crc32c(0, bytes).toString(16)}-${bytes.length}"`;
    const extension = name.slice(name.lastIndexOf('.') + 1);
    const headers: HttpHeader[] = [
      // All other files are chunks of the script.
      ['Content-Type', TYPES[name] ?? EXTENSION_TYPES[extension] ?? TYPES['console.js']],
      ['Vary', 'Accept-Encoding'],
      ['ETag', tag],
      // Asked for again each time, and sent only if it has changed: with the next version.
      ['Cache-Control', 'no-cache'],
      ['Content-Security-Policy', this.policy()],
      ['Cross-Origin-Opener-Policy', 'same-origin'],
      ['Cross-Origin-Resource-Policy', 'same-origin'],
      ['Referrer-Policy', 'no-referrer'],
      ['X-Frame-Options', 'DENY'],
      NO_SNIFF,
    ];
    if (isGzip) headers.push(['Content-Encoding', 'gzip']);
    const isKnown = exchange.header('if-none-match') === tag;
    exchange.respond(isKnown ? 304 : 200, headers, isKnown ? EMPTY_BYTES : bytes);
  }

  private policy(): string {
    const members = this.server.state.membership.members();
    const origins = members
      .flatMap((member) => member.clientUrls)
      .filter((url) => ORIGIN.test(url));
    return [
      "default-src 'none'",
      "script-src 'self'",
      "style-src 'self'",
      "img-src 'self'",
      ["connect-src 'self'", ...new Set(origins)].join(' '),
      "base-uri 'none'",
      "form-action 'none'",
      "frame-ancestors 'none'",
      "require-trusted-types-for 'script'",
      "trusted-types 'none'",
    ].join('; ');
  }
}
