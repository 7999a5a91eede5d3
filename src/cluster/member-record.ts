// One member of the cluster as a value, and its JSON form: the text that lies in the `members`
// bucket, travels as the context of a ConfChange and answers GET /members.
//
// The text is Go's, byte for byte: keys in the order id, peerURLs, isLearner (only if true), name,
// clientURLs (both left out when empty); a null peerURLs when there are none; `<`, `>`, `&` and the
// line separators escaped as Go's encoder does. The id is a decimal number of 64 bits, which
// JSON.parse would round: it is put into quotes before parsing. That is safe because `"id":` with
// bare quotes cannot occur inside a JSON string.
// Source: etcd server/etcdserver/api/membership/member.go.

import type { MemberId } from '../base/units.js';
import { quotedForPages } from '../wire/json/json-write.js';

export interface MemberRecord {
  readonly id: MemberId;
  /** Sorted, as they were given at its creation or last update. */
  readonly peerUrls: readonly string[];
  readonly isLearner: boolean;
  /** Empty until the member has published itself. */
  readonly name: string;
  readonly clientUrls: readonly string[];
}

/** A ConfChange's context: the member, and whether a learner becomes a voter. */
export interface MemberChange {
  readonly member: MemberRecord;
  readonly isPromote: boolean;
}

/** As GET /members gives them. */
export function membersJson(members: readonly MemberRecord[]): string {
  return `[${members.map(memberJson).join(',')}]\n`;
}

export function memberJson(member: MemberRecord): string {
  const parts = [`"id":${member.id}`, `"peerURLs":${urlsJson(member.peerUrls)}`];
  if (member.isLearner) parts.push('"isLearner":true');
  if (member.name !== '') parts.push(`"name":${quotedForPages(member.name)}`);
  if (member.clientUrls.length > 0) parts.push(`"clientURLs":${urlsJson(member.clientUrls)}`);
  return `{${parts.join(',')}}`;
}

/** The context of a ConfChange that makes a learner a voter. */
export function promotionJson(id: MemberId): string {
  return `{"id":${id},"peerURLs":null,"isPromote":true}`;
}

/** undefined: not the JSON of a member. */
export function parseMemberChange(json: string): MemberChange | undefined {
  return changeOf(parseJson(json));
}

/** The list that a member gives of all; undefined: it is none. */
export function parseMembers(json: string): MemberRecord[] | undefined {
  const list = parseJson(json);
  if (!Array.isArray(list)) return undefined;
  const members = list.map(changeOf).filter((one) => one !== undefined);
  return members.length === list.length ? members.map((one) => one.member) : undefined;
}

/** undefined: not the JSON of a member. */
export function parseMember(json: string): MemberRecord | undefined {
  return parseMemberChange(json)?.member;
}

/** A list of strings as Go's encoder writes it; an empty list is a nil slice there. */
export function urlsJson(urls: readonly string[]): string {
  return urls.length === 0 ? 'null' : `[${urls.map(quotedForPages).join(',')}]`;
}

function parseJson(json: string): unknown {
  try {
    return JSON.parse(json.replace(/"id":\s*(\d+)/g, '"id":"$1"'));
  } catch (error) {
    if (error instanceof SyntaxError) return undefined;
    throw error;
  }
}

function changeOf(parsed: unknown): MemberChange | undefined {
  if (typeof parsed !== 'object' || parsed === null || Array.isArray(parsed)) return undefined;
  const value = parsed as Record<string, unknown>;
  if (typeof value.id !== 'string' || !/^\d+$/.test(value.id)) return undefined;
  return {
    member: {
      id: BigInt.asUintN(64, BigInt(value.id)),
      peerUrls: strings(value.peerURLs),
      isLearner: value.isLearner === true,
      name: typeof value.name === 'string' ? value.name : '',
      clientUrls: strings(value.clientURLs),
    },
    isPromote: value.isPromote === true,
  };
}

function strings(value: unknown): string[] {
  return Array.isArray(value) ? value.filter((item) => typeof item === 'string') : [];
}
