// `host:port`, as both proxies are told where to listen.

import { unescapeZone } from '../../wire/ip-address.js';

export interface Place {
  readonly host: string;
  readonly port: number;
}

/** undefined: it is something else. */
export function placeIn(text: string): Place | undefined {
  const match = /^(?:\[([^\]]*)\]|([^:[\]]*)):(\d{1,5})$/.exec(text);
  const port = Number(match?.[3] ?? Number.NaN);
  return port <= 65_535 ? { host: unescapeZone(match?.[1] ?? match?.[2] ?? ''), port } : undefined;
}
