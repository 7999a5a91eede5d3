// `client.service`: registers the instances of a service, and finds them. Go's `naming/endpoints`
// uses the same keys.

import { checkOptions } from '../calls/arguments.js';
import type { RequestOptions } from '../calls/calls.js';
import { Cache } from '../keyspace/cache.js';
import { Recipe } from './recipe.js';
import { BALANCER_CHECKS, Balancer, type BalancerOptions } from './service-balancer.js';
import { Discovery } from './service-discovery.js';
import { endpointOf, type ServiceEndpoint, type UntypedMetadata } from './service-format.js';
import { type RegisterOptions, type Registration, register } from './service-registration.js';
import {
  checkGrpcModule,
  type GrpcModule,
  type GrpcResolver,
  openGrpcResolver,
} from './service-resolver.js';

export type {
  Balancer,
  BalancerOptions,
  Discovery,
  GrpcModule,
  GrpcResolver,
  RegisterOptions,
  Registration,
  ServiceEndpoint,
  UntypedMetadata,
};

export class Service<Metadata = UntypedMetadata> extends Recipe {
  private readonly entries = { prefix: `${this.name}/` };

  /** Adds an entry, and adds it again whenever its lease is lost or its key is deleted. */
  register(address: string, options?: RegisterOptions<Metadata>): Promise<Registration<Metadata>> {
    const { caller, space, name } = this;
    return register({ caller, space, name }, address, options);
  }

  async list(options?: RequestOptions): Promise<ServiceEndpoint<Metadata>[]> {
    return (await this.kv.list(this.entries, options)).kvs.flatMap(endpointOf<Metadata>);
  }

  /** A live list of the entries. */
  async discover(options?: RequestOptions): Promise<Discovery<Metadata>> {
    return new Discovery(
      await Cache.open(this.caller, this.space, this.entries, checkOptions(options)),
    );
  }

  /** Spreads requests over the instances, and repeats a failed or slow request on another one. */
  async balancer(options?: BalancerOptions): Promise<Balancer<Metadata>> {
    const { hedgeAfterMs, ejectMs, ...limits } = checkOptions(options, BALANCER_CHECKS);
    const discovery = await this.discover(limits);
    return new Balancer(this.caller, this.name, discovery, { hedgeAfterMs, ejectMs });
  }

  /** A target for the clients of `@grpc/grpc-js` that follows the instances. */
  async grpcResolver(grpc: GrpcModule, options?: RequestOptions): Promise<GrpcResolver> {
    checkGrpcModule(grpc);
    const discovery = await this.discover(options);
    return openGrpcResolver(grpc, this.name, discovery, this.caller.connection.host.random);
  }
}
