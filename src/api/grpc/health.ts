// grpc.health.v1.Health: whether this server serves. Only the service "" is known. It serves from
// the start; with the feature gate StopGRPCServiceOnDefrag it says that it does not while a client
// has the database defragmented, so that balancers look elsewhere (here it serves all the same).
// Source: etcd server/etcdserver/api/v3rpc/health.go, grpc health proto.

import { Code, etcdError } from '../../base/errors.js';
import type { Logger } from '../../base/log.js';
import type { ServerCall } from '../../rpc/server-call.js';
import {
  encodeHealthCheckResponse,
  encodeHealthListResponse,
  type HealthCheckRequest,
  newHealthCheckResponse,
  newHealthListResponse,
  ServingStatus,
} from '../../wire/gen/health.js';
import { answer } from './answers.js';
import type { Handlers } from './handlers.js';

const UNKNOWN_SERVICE = etcdError(Code.notFound, 'unknown service');
const SERVICE_UNKNOWN = newHealthCheckResponse({ status: ServingStatus.serviceUnknown });

export class HealthService {
  private readonly log: Logger;
  private status: number = ServingStatus.serving;
  private readonly watchers = new Set<ServerCall>();

  constructor(log: Logger) {
    this.log = log;
  }

  handlers(): Handlers<'Health'> {
    return {
      'Health.Check': (call, request) => this.check(call, request),
      'Health.List': (call) => this.list(call),
      'Health.Watch': (call, request) => this.watch(call, request),
    };
  }

  /** Tells all who ask or watch. */
  setServing(isServing: boolean, reason: string): void {
    this.status = isServing ? ServingStatus.serving : ServingStatus.notServing;
    const status = isServing ? 'SERVING' : 'NOT_SERVING';
    this.log[isServing ? 'info' : 'warn']('grpc service status changed', {
      ...{ service: '', status },
      ...(!isServing && { reason }),
    });
    for (const call of this.watchers) call.send(this.answer());
  }

  private answer(): Uint8Array {
    return encodeHealthCheckResponse(newHealthCheckResponse({ status: this.status }));
  }

  private check(call: ServerCall, { service }: HealthCheckRequest): void {
    if (service === '') answer(call, [this.answer()]);
    else call.fail(UNKNOWN_SERVICE);
  }

  private list(call: ServerCall): void {
    const statuses = new Map([['', newHealthCheckResponse({ status: this.status })]]);
    answer(call, [encodeHealthListResponse(newHealthListResponse({ statuses }))]);
  }

  /** One message with the status, and one with each change. */
  private watch(call: ServerCall, { service }: HealthCheckRequest): void {
    if (service !== '') {
      call.send(encodeHealthCheckResponse(SERVICE_UNKNOWN));
      return;
    }
    this.watchers.add(call);
    call.onCancel(() => this.watchers.delete(call));
    call.send(this.answer());
  }
}
