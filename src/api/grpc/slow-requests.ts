// What the log says of a unary call that took too long: whose it was, and what was asked, without
// the values that it carried. In an overload that is said of thousands a second, most of which the
// log leaves out: so what was asked is looked at only for a line that is written.
// Source: etcd server/etcdserver/api/v3rpc/interceptor.go.

import type { LogFields, Logger } from '../../base/log.js';
import { durationText } from '../../base/quantities.js';
import type { SlowCall } from '../../rpc/grpc/slow-calls.js';
import { ProtobufError } from '../../wire/protobuf.js';
import { CONTENT_CHARACTERS_MAX } from '../methods/log-text.js';
import { recordOf } from '../methods/records.js';
import type { CallOrigin, Peer } from '../../rpc/server-call.js';

/** What is no message was refused as such, after it had waited to be let in. */
function contentOf({ path, request }: Pick<CallOrigin, 'path' | 'request'>): string {
  if (request === undefined) return '';
  try {
    const record = recordOf(path);
    return record?.logText?.(record.request.decode(request)) ?? '';
  } catch (error) {
    if (!(error instanceof ProtobufError)) throw error;
    return '';
  }
}

export function logSlowRequest(log: Logger, call: SlowCall, user = ''): void {
  const { path, peer, request, answerBytes, tookUs, count } = call;
  log.warn('request stats', {
    'time spent': durationText(tookUs),
    ...callerFields(peer, user),
    'response type': path,
    'request size': request.length,
    'response size': answerBytes,
    ...(count > 1 && { 'request-count': count }),
    get 'request content'() {
      return contentOf(call).slice(0, CONTENT_CHARACTERS_MAX);
    },
  });
}

/** Adds a request to the fields of `apply request took too long`. */
export function withRequest(fields: LogFields, call: CallOrigin, user: string): LogFields {
  return {
    ...fields,
    ...callerFields(call.peer, user),
    get request() {
      return contentOf(call).slice(0, CONTENT_CHARACTERS_MAX);
    },
    response: `size:${call.answerBytes}`,
  };
}

function callerFields({ address }: Peer, user: string): LogFields {
  const remote = address.kind === 'tcp' ? `${address.host}:${address.port}` : address.path;
  return user === '' ? { remote } : { remote, user: user.slice(0, CONTENT_CHARACTERS_MAX) };
}
