// `etcd gateway start`: from flags to a gateway that serves, or one line that says why it does not.
//
// A gateway that led to itself would connect to itself for ever, so no endpoint may be where it
// listens, also not by another name.
// Source: etcd server/etcdmain/gateway.go.

import type { SrvRecord } from 'node:dns';
import { networkInterfaces } from 'node:os';
import { lookupHost } from '../../host/node/dns/host-lookup.js';
import { createNodeHost } from '../../host/node/node-host.js';
import type { GatewayEndpoint } from '../../proxy/gateway-targets.js';
import { TcpGateway } from '../../proxy/tcp-gateway.js';
import { bindError } from '../../rpc/bind-error.js';
import { ExitCode } from '../command/failure.js';
import { quote } from '../command/go-text.js';
import { aborted, endBy, untilSignal } from '../command/signals.js';
import { InitDaemon } from '../command/init-daemon.js';
import { type Call, refuse } from './call.js';
import { discoverMembers } from './discovery.js';
import { type Place, placeIn } from './place.js';
import { openProxyLog } from './proxy-log.js';

const RETRY_DELAY_MS = 300_000;
const WILDCARDS = ['0.0.0.0', '::'];
const UNUSED_CA =
  '--trusted-ca-file cannot apply: it verifies only the endpoints of --discovery-srv, without --insecure-discovery. ' +
  'The gateway passes TLS through, so remove the flag, and let the members verify the clients';

export async function startGateway(call: Call): Promise<void> {
  const log = openProxyLog('info');
  const host = createNodeHost({
    onFatal: (thrown) => {
      log.fatal('stopping the gateway after a failed assertion', { error: String(thrown) });
      process.exit(ExitCode.error);
    },
  });
  const { flags } = call;
  const caPath = flags.text('trusted-ca-file');
  if (caPath !== '' && (flags.text('discovery-srv') === '' || flags.boolean('insecure-discovery')))
    throw refuse(call.errors, UNUSED_CA);
  const discovered = await discoverMembers(call, { log, host }, caPath);
  const endpoints =
    discovered?.map(endpointOf) ?? flags.list('endpoints').map((text) => endpointIn(call, text));
  const text = flags.text('listen-addr');
  const place = placeIn(text);
  if (place === undefined) throw refuse(call.out, `failed to validate listen address: ${text}`);
  await refuseLoops(call, { place, text }, endpoints);
  if (endpoints.length === 0) throw refuse(call.out, 'no endpoints found');
  const delayMs = flags.durationMs('retry-delay');
  const ports = { host, log, retryDelayMs: delayMs > 0 ? delayMs : RETRY_DELAY_MS };
  const gateway = new TcpGateway(ports, endpoints);
  const address = { kind: 'tcp', ...place } as const;
  await new Promise<void>((resolve, reject) => {
    gateway.open(address, (error) => {
      if (error === undefined) resolve();
      else reject(refuse(call.errors, bindError(error, address).message));
    });
  });
  new InitDaemon(log).ready();
  const signal = untilSignal();
  await aborted(signal);
  endBy(signal.reason);
}

/** `http://host:port/` is `host:port` here: what is spoken there does not matter. */
function endpointIn(call: Call, text: string): GatewayEndpoint {
  const place = placeIn(text.replace(/^https?:\/\//, '').replace(/\/.*/, ''));
  if (place === undefined) throw refuse(call.out, `error parsing endpoint ${quote(text)}`);
  return { ...place, priority: 0, weight: 0 };
}

function endpointOf({ name: host, port, priority, weight }: SrvRecord): GatewayEndpoint {
  return { host, port, priority, weight };
}

async function refuseLoops(
  call: Call,
  { place, text }: { readonly place: Place; readonly text: string },
  endpoints: readonly Place[],
): Promise<void> {
  const listening = await addressesOf(place.host);
  if (listening.length === 0)
    throw refuse(call.out, `failed to resolve listen host: ${place.host}`);
  if (listening.some((address) => WILDCARDS.includes(address))) listening.push(...ownAddresses());
  for (const { host, port } of endpoints) {
    const addresses = await addressesOf(host);
    if (addresses.length === 0) throw refuse(call.out, `failed to resolve endpoint host: ${host}`);
    const same = addresses.find((address) => listening.includes(address));
    if (port !== place.port || same === undefined) continue;
    const where = `${host}:${port}->${same}:${port}`;
    throw refuse(
      call.out,
      `SRV or endpoint (${where}) should not resolve to the gateway listen addr (${text})`,
    );
  }
}

async function addressesOf(host: string): Promise<string[]> {
  if (host === '') return [];
  return new Promise((resolve) => lookupHost(host, (_, found) => resolve([...found])));
}

function ownAddresses(): string[] {
  return Object.values(networkInterfaces()).flatMap((all) => all?.map((one) => one.address) ?? []);
}
