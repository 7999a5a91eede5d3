// Presents the JSON gateway as the transport that the shared client code calls.

import { EMPTY_BYTES } from '../../base/bytes.js';
import { Code } from '../../base/errors.js';
import { webHost } from '../../host/web-host.js';
import type { ClientPort } from '../calls/call-port.js';
import { clientError, EtcdError, invalidArgument } from '../calls/etcd-error.js';
import { CANCELED } from '../calls/statuses.js';
import { asEtcdError, type Gateway, parseBody } from './gateway.js';
import { fromJson, routeOf, toJson } from './json-messages.js';
import { SocketStream } from './socket-stream.js';

export function gatewayPort(gateway: Gateway): ClientPort {
  return {
    host: webHost,
    endpointCount: gateway.urls.length,
    unary({ path, isRepeatable }, bytes, { timeoutMs, metadata }, done) {
      const controller = gateway.controller(timeoutMs);
      const send = async (): Promise<Uint8Array> => {
        const found = routeOf(path);
        if (found === undefined)
          throw clientError(Code.unimplemented, 'unimplemented', `${path} needs gRPC`);
        const [route, requestType, responseType] = found;
        const request = toJson(requestType, requestType.decode(bytes));
        const call = { route, request, isRepeatable, requireLeader: metadata !== undefined };
        const json = await gateway.send(call, controller.signal, parseBody);
        // Any other server's JSON would pass as an empty response.
        if (json.header === undefined) throw new Error('it has no header');
        return responseType.encode(fromJson(responseType, json));
      };
      send()
        .finally(() => controller.abort())
        .then(
          (message) => done({ code: Code.ok, message: '' }, message),
          (error) => done(asEtcdError(error), EMPTY_BYTES),
        );
      return { cancel: () => controller.abort(new EtcdError(CANCELED)) };
    },
    stream: (path, _options, events) => new SocketStream(gateway, routeOf(path), events),
    renewsToken(status, isRepeated) {
      const error = new EtcdError(status);
      if (!gateway.renewsToken(error)) return false;
      return !isRepeated || gateway.temporaryFailure(error) !== undefined;
    },
    errorOf: (status) => (status instanceof EtcdError ? status : new EtcdError(status)),
    setEndpoints() {
      throw invalidArgument('the endpoints of a web client are fixed');
    },
    close: () => gateway.close(),
  };
}
