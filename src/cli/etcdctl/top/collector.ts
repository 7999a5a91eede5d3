// Asks the given endpoints for their traffic, and then the other members that they list. A report
// counts for the member in its header, so two URLs of one member do not count it twice.

import { hex } from '../../../base/units.js';
import { ClusterTraffic, type MemberTraffic } from '../../../client/admin/traffic.js';
import { parseEndpoint, type TlsOptions } from '../../../client/calls/endpoint.js';
import { type Client, EtcdError } from '../../../client/client.js';
import type { Member } from '../../../wire/gen/etcdserverpb.js';
import type { TopResponse } from '../../../wire/gen/etcdts.js';
import { tlsOf } from '../connect.js';
import type { Invocation } from '../invocation.js';
import { readTraffic } from '../member-traffic.js';

/** By URL. */
type Results = Map<string, TopResponse | string>;

export class Collector {
  private readonly call: Invocation;
  private readonly windowSeconds: number;
  private readonly tls: TlsOptions | undefined;
  private readonly clients = new Map<string, Promise<Client>>();
  /** The last list stays in use when the given endpoints fail. */
  private members: readonly Member[] = [];

  constructor(call: Invocation, windowSeconds: number) {
    this.call = call;
    this.tls = tlsOf(call.flags, '');
    this.windowSeconds = windowSeconds;
  }

  async collect(): Promise<ClusterTraffic> {
    const given = await this.call.endpoints();
    const results: Results = new Map();
    const ask = async (url: string): Promise<void> => {
      results.set(url, await readTraffic(this.call, await this.clientOf(url), this.windowSeconds));
    };
    const [lists] = await Promise.all([
      Promise.all(given.map((url) => this.list(url))),
      ...given.map(ask),
    ]);
    this.members = lists.find((list) => list !== undefined) ?? this.members;
    const others = this.members
      .filter((member) => reportOf(member, results) === undefined)
      .flatMap(({ clientUrls }) => clientUrls)
      .filter(
        (url) => authorityOf(url) && !given.some((one) => authorityOf(one) === authorityOf(url)),
      );
    // A login that was meant for TLS endpoints must not follow the member list into plaintext.
    const skipped = given.some(this.isPlaintext) ? [] : others.filter(this.isPlaintext);
    await Promise.all(others.filter((url) => !skipped.includes(url)).map(ask));
    for (const url of skipped) results.set(url, `${url} is plaintext, but the endpoints use TLS`);
    if (this.members.length === 0) return new ClusterTraffic(unlisted(results));
    const members = this.members.map((member) => ({
      name: member.name || hex(member.id),
      report: reportOf(member, results) ?? failureOf(member, results),
    }));
    for (const [name, result] of results) {
      if (
        typeof result !== 'string' &&
        !this.members.some(({ id }) => id === result.header?.memberId)
      )
        members.push({ name, report: 'it is not a member of this cluster' });
    }
    return new ClusterTraffic(members.sort((a, b) => (a.name < b.name ? -1 : 1)));
  }

  private readonly isPlaintext = (url: string): boolean =>
    parseEndpoint(url, this.tls)?.tls === undefined;

  private clientOf(url: string): Promise<Client> {
    const client = this.clients.get(url) ?? this.call.connect(undefined, [url]);
    this.clients.set(url, client);
    return client;
  }

  private async list(url: string): Promise<readonly Member[] | undefined> {
    try {
      return (await (await this.clientOf(url)).rpc.cluster.memberList({}, this.call.limit)).members;
    } catch (error) {
      if (!(error instanceof EtcdError)) throw error;
      return undefined;
    }
  }
}

function authorityOf(url: string): string | undefined {
  return parseEndpoint(url, undefined)?.authority;
}

function reportOf({ id }: Member, results: Results): TopResponse | undefined {
  return [...results.values()]
    .filter((one) => typeof one !== 'string')
    .find(({ header }) => header?.memberId === id);
}

function failureOf({ clientUrls }: Member, results: Results): string {
  for (const [url, result] of results) {
    if (clientUrls.some((one) => authorityOf(one) === authorityOf(url)))
      return typeof result === 'string' ? result : `another member responded at ${url}`;
  }
  return 'it has not published a client URL';
}

/** A learner reports its traffic, but does not list the members. */
function unlisted(results: Results): MemberTraffic[] {
  const byId = new Map<unknown, MemberTraffic>();
  for (const [name, report] of results)
    byId.set(typeof report === 'string' ? name : report.header?.memberId, { name, report });
  const members = [...byId.values()];
  if (members.every(({ report }) => typeof report === 'string')) return members;
  return [
    ...members,
    { name: 'other members', report: 'no endpoint listed them; add a voter to --endpoints' },
  ];
}
