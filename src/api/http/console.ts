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
};
const TYPES: Readonly<Record<string, string>> = { ...FILE_TYPES, [TIMES]: 'application/json' };
/** Of a member; what else it might say goes into no header. */
const ORIGIN = /^https?:\/\/[\w.-]+(:\d+)?$|^https?:\/\/\[[\da-f:.]+\](:\d+)?$/i;

/** File contents by name. */
type ConsoleFiles = Readonly<Record<string, string>>;

export function addConsole(routes: HttpRoutes, server: MemberView, files: ConsoleFiles): void {
  const page = new ConsolePage(server, files);
  routes.below(PATH, (exchange) => page.answer(exchange));
}

class ConsolePage {
  private readonly server: MemberView;
  private readonly files: ReadonlyMap<string, Uint8Array>;
  private readonly times: RevisionTimes;

  constructor(server: MemberView, files: ConsoleFiles) {
    const { clock, timers } = server.host;
    const newest = (): number | undefined =>
      server.isRunning() ? server.state.store.currentRevision : undefined;
    this.server = server;
    this.files = new Map(Object.entries(files).map(([name, text]) => [name, utf8(text)]));
    this.times = new RevisionTimes({ clock, timers, newest });
  }

  answer(exchange: HttpExchange): void {
    const name = exchange.path.slice(PATH.length) || PAGE;
    const { method } = exchange;
    const bytes = this.files.get(name);
    if (!Object.hasOwn(TYPES, name)) plainError(exchange, 404, '404 page not found\n');
    else if (method !== 'GET' && method !== 'HEAD') {
      plainError(exchange, 405, 'Method Not Allowed\n', [['Allow', 'GET, HEAD']]);
    } else if (name === TIMES) this.sendTimes(exchange);
    else if (bytes !== undefined) this.send(exchange, name, bytes);
    else plainError(exchange, 404, 'the web console files are not installed\n');
  }

  private sendTimes(exchange: HttpExchange): void {
    const oldest = Math.max(1, this.server.state.store.compactRevision);
    this.send(exchange, TIMES, utf8(`{"oldest":${oldest},${this.times.fields()}}\n`));
  }

  private send(exchange: HttpExchange, name: string, bytes: Uint8Array): void {
    const tag = `"${crc32c(0, bytes).toString(16)}-${bytes.length}"`;
    const headers: HttpHeader[] = [
      ['Content-Type', TYPES[name] ?? ''],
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
