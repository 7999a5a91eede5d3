// One plain HTTP/1 request to a port, written by hand, and the whole answer as text: what probes
// and scripts see, to the byte. Left out are the date, and how the end of the body is marked.

import net from 'node:net';

export interface PlainRequest {
  /** As written: `GET /health HTTP/1.1`, then header lines. */
  readonly lines: readonly string[];
  readonly body?: string;
}

export interface PlainAnswer {
  readonly status: string;
  /** Sorted. */
  readonly headers: readonly string[];
  readonly body: string;
}

/** A port, or a socket file. */
export type Place = number | string;

const ANSWER_TIMEOUT_MS = 20_000;
const OWN_HEADERS = /^(date|content-length|transfer-encoding):/i;

/** Without an answer in HTTP/1 all is empty. */
export function askPlainly(place: Place, { lines, body = '' }: PlainRequest): Promise<PlainAnswer> {
  const head = ['Host: 127.0.0.1', 'Connection: close', `Content-Length: ${body.length}`];
  const named = lines.map((line) => line.slice(0, line.indexOf(':')));
  const missing = head.filter((line) => !named.includes(line.slice(0, line.indexOf(':'))));
  return new Promise((resolve, reject) => {
    const socket = typeof place === 'number' ? net.connect(place, '127.0.0.1') : net.connect(place);
    const pieces: Buffer[] = [];
    socket.setTimeout(ANSWER_TIMEOUT_MS, () => socket.destroy());
    socket.on('data', (piece) => pieces.push(piece));
    // A port that cuts the connection has said its answer, too.
    socket.on('error', (error: NodeJS.ErrnoException) => {
      if (error.code === 'ECONNRESET' || error.code === 'EPIPE') return;
      reject(error);
    });
    socket.on('close', () => resolve(parse(Buffer.concat(pieces).toString('latin1'))));
    socket.write(`${[...lines, ...missing].join('\r\n')}\r\n\r\n${body}`);
  });
}

function parse(text: string): PlainAnswer {
  if (!text.startsWith('HTTP/1.')) return { status: '', headers: [], body: '' };
  const end = text.indexOf('\r\n\r\n');
  const [status = '', ...headers] = text.slice(0, end).split('\r\n');
  return {
    status,
    headers: headers.filter((line) => !OWN_HEADERS.test(line)).sort(),
    body: text.slice(end + 4),
  };
}
