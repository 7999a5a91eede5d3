// etcdts.v1.Counter: validates and authorizes increments. server/requests/counters.ts batches them.

import type { Identity } from '../../auth/identity.js';
import { COUNTER_BYTES_MAX } from '../../base/counter-value.js';
import { type EtcdError, Errors, isEtcdError } from '../../base/errors.js';
import type { ServerCall } from '../../rpc/server-call.js';
import { putCostBytes } from '../../server/state/quota.js';
import { newPutRequest } from '../../wire/gen/etcdserverpb.js';
import { encodeIncrementResponse } from '../../wire/gen/etcdts.js';
import type { KvServer } from '../server-views.js';
import { answer, endWithCall } from './answers.js';
import { identityOf } from './callers.js';
import type { Handlers } from './handlers.js';
import { withHeader } from './headers.js';
import { keyText } from './traced-work.js';

export function counterHandlers(server: KvServer): Handlers<'Counter'> {
  return {
    'Counter.Increment': (call, { key, delta }) => {
      const costBytes = putCostBytes(newPutRequest({ key })) + COUNTER_BYTES_MAX;
      if (key === '') call.fail(Errors.emptyKey);
      else if (server.hasRoomFor(costBytes)) increment(server, call, key, delta);
      else server.raiseNoSpace(() => call.fail(Errors.noSpace));
    },
  };
}

function increment(server: KvServer, call: ServerCall, key: string, delta: bigint): void {
  call.trace?.begin('increment', { key: keyText(key) });
  const waiting = server.counters.increment(key, {
    delta,
    source: call.source,
    share: call.share,
    deadlineUs: call.deadlineUs,
    isCancelled: () => call.isOver(),
    authorize: () => authorize(server, call, key),
    done: (result) => {
      if (isEtcdError(result)) return call.fail(result);
      const body = encodeIncrementResponse({ header: undefined, value: result.value });
      answer(call, withHeader(server.header(result.revision), body));
    },
  });
  endWithCall(call, waiting);
}

function authorize(server: KvServer, call: ServerCall, key: string): Identity | EtcdError {
  const { auth } = server.state;
  const who = identityOf(server, call);
  if (isEtcdError(who)) return who;
  return auth.keyRefusal(who, 'read', key, '') ?? auth.keyRefusal(who, 'write', key, '') ?? who;
}
