// Plain HTTP: /version and /health on the client port, /version, /members and what members ask
// about leases and learners on the peer port; all else is not found. Bodies and headers are those
// of Go's handlers, byte for byte, because scripts and probes compare them. Source: etcd
// server/etcdserver/api/etcdhttp/{version,health,peer}.go.

import { utf8 } from '../../base/bytes.js';
import { isEtcdError } from '../../base/errors.js';
import { hex } from '../../base/units.js';
import { SERVER_VERSION, versionText } from '../../base/version.js';
import type { GrpcServer } from '../../rpc/grpc/grpc-server.js';
import type { HttpExchange, HttpHeader } from '../../rpc/http/http-exchange.js';
import { HttpRoutes } from '../../rpc/http/http-routes.js';
import { plainError, TEXT_TYPE } from '../../rpc/http/plain-error.js';
import {
  IMPLEMENTATION_PATH,
  implementationText,
  QUOTA_HEADER,
} from '../../server/membership/implementations.js';
import { HISTORY_HEADER } from '../../peer/ports.js';
import { storedPredecessors } from '../../cluster/predecessors.js';
import { recoverySourceOf } from '../../cluster/restore-source.js';
import { PREDECESSORS_HEADER, SOURCE_HEADER } from '../../server/origin/peer-report.js';
import { REPAIR_PATH } from '../../server/repair/protocol.js';
import { MeteredSocket } from '../console/metered-socket.js';
import { addConsoleRoutes } from '../console/routes.js';
import type { AuditLog } from '../grpc/audit/audit-log.js';
import { identify } from '../grpc/callers.js';
import { addV2 } from '../v2/v2-routes.js';
import { addConsole } from './console.js';
import { addDebugPages } from './debug-pages.js';
import { type HttpOptions, isListedOrigin } from './front-door.js';
import { BodyBudget } from '../gateway/body-budget.js';
import type { GatewayCallPorts } from '../gateway/call.js';
import { OutputQueue } from '../gateway/output-queue.js';
import { addGateway, CONSOLE_PREFIX } from '../gateway/gateway.js';
import { answerDowngradeEnabled, answerHash } from './peer-checks.js';
import { answerLeaseQuestion } from './peer-leases.js';
import { MetricsPage } from './metrics-page.js';
import { answerPromotion, clusterHeader } from './peer-members.js';
import { answerRepair } from './peer-repair.js';
import { type ProbePorts, Probes } from './probes.js';
import type { ConsoleServer, PeerServer, StatusView } from '../server-views.js';
import { membersJson } from '../../cluster/member-record.js';

const JSON_TYPE: HttpHeader = ['Content-Type', 'application/json'];
const V2_IS_OFF = '404 page not found\nThe v2 API is off; start etcd with --enable-v2.\n';

/** What plain HTTP stands on. */
export interface HttpPorts extends ProbePorts {
  readonly server: ConsoleServer;
  /** Every gRPC method, as clients call it. */
  readonly grpc: GrpcServer;
  readonly options: HttpOptions;
  readonly audit?: AuditLog | undefined;
}

/** The routes of the client, metrics and peer ports. */
export function memberRoutes(
  ports: HttpPorts & { readonly server: PeerServer },
): Record<'client' | 'metrics' | 'peer', HttpRoutes> {
  const { server } = ports;
  const peer = peerRoutes(server, ports);
  const client = new HttpRoutes();
  const metrics = new HttpRoutes();
  const probes = new Probes(ports);
  const page = new MetricsPage(server.host, server.metrics.registry);
  probes.addTo(client);
  // As in Go etcd, the metrics port tries the read also during the start.
  probes.addTo(metrics, { server, isStopping: ports.isStopping });
  metrics.any('/metrics', (exchange) => page.answer(exchange));
  client.any('/metrics', (exchange) =>
    checkRoot(ports, exchange, (isRoot) => page.answer(exchange, isRoot)),
  );
  client.get('/version', (exchange) => version(server, exchange));
  addDebugPages(client, server, ports.options.process);
  const bodies = new BodyBudget(ports.grpc.requests);
  const shared = { ...ports, bodies, output: new OutputQueue(server.host.timers) };
  addPages({ client, peer }, shared);
  if (ports.options.hasV2) addV2(client, shared, (origin) => isListedOrigin(ports.options, origin));
  else client.below('/v2/', (exchange) => plainError(exchange, 404, V2_IS_OFF));
  return { client, metrics, peer };
}

/** Unlike on the gateway, a client certificate counts, because a scraper cannot log in. */
function checkRoot(
  { server, isStarting }: HttpPorts,
  exchange: HttpExchange,
  done: (isRoot: boolean) => void,
): void {
  // The member may have missed `auth enable`, or the revocation of a role.
  if (isStarting?.()) return done(false);
  const caller = { peer: exchange.peer, metadata: (name: string) => exchange.header(name) };
  identify(server, caller, (identity) => {
    if (!server.isRunning()) return exchange.abort();
    done(!isEtcdError(identity) && server.state.auth.rootRefusal(identity) === undefined);
  });
}

/** What people and programs without gRPC ask. */
function addPages(
  { client: routes, peer }: Record<'client' | 'peer', HttpRoutes>,
  ports: HttpPorts & GatewayCallPorts,
): void {
  const { hasGateway = true, consoleFiles, readManualPack } = ports.options;
  if (!hasGateway) return;
  const gateway = addGateway(routes, ports);
  if (consoleFiles === undefined) return;
  addConsole(routes, ports.server, consoleFiles, readManualPack);
  routes.below(CONSOLE_PREFIX, (exchange) =>
    gateway.answerConsole(exchange, new MeteredSocket(ports.server.host.clock)),
  );
  addConsoleRoutes({ client: routes, peer }, ports);
}

/** What the other members may ask. */
export function peerRoutes(server: PeerServer, ports?: HttpPorts): HttpRoutes {
  const routes = new HttpRoutes();
  routes.get('/version', (exchange) => version(server, exchange));
  routes.get('/members', (exchange) => members(server, exchange));
  routes.get(IMPLEMENTATION_PATH, (exchange) => {
    const quota = [QUOTA_HEADER, String(server.quotaBytesShown)] as const;
    exchange.respond(200, [TEXT_TYPE, quota], utf8(implementationText(server.localId)));
  });
  routes.get('/members/hashkv', (exchange) => answerHash(server, exchange));
  routes.below('/members/promote/', (exchange) => answerPromotion(server, exchange, ports?.audit));
  routes.below(REPAIR_PATH, (exchange) => answerRepair(server, exchange));
  routes.get('/downgrade/enabled', (exchange) => answerDowngradeEnabled(server, exchange));
  routes.any('/leases', (exchange) => answerLeaseQuestion(server, exchange));
  routes.any('/leases/internal', (exchange) => answerLeaseQuestion(server, exchange));
  return routes;
}

function version(server: StatusView, exchange: HttpExchange): void {
  const body =
    `{"etcdserver":"${versionText(SERVER_VERSION)}",` +
    `"etcdcluster":"${server.clusterVersionText() ?? 'not_decided'}",` +
    `"storage":"${server.storageVersionText()}"}`;
  exchange.respond(200, [JSON_TYPE], utf8(body));
}

/** The peer's view: a new member reads it to learn who it joins. */
function members(server: PeerServer, exchange: HttpExchange): void {
  const body = utf8(membersJson(server.state.membership.members()));
  const greeting = exchange.header(HISTORY_HEADER.toLowerCase()) && server.admission.greeting();
  const history: HttpHeader[] = greeting ? [[HISTORY_HEADER, greeting]] : [];
  const source = greeting && recoverySourceOf(server.state.backend);
  if (source) {
    const ids = storedPredecessors(server.state.backend).map(({ id }) => hex(id));
    history.push([SOURCE_HEADER, JSON.stringify(source)], [PREDECESSORS_HEADER, ids.join()]);
  }
  exchange.respond(200, [JSON_TYPE, clusterHeader(server), ...history], body);
}
