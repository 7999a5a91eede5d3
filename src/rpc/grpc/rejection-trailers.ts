// Trailers-only responses of one connection. A client over a rate limit gets the same one thousands
// of times a second, so a repeated one is built and HPACK-encoded only once.

import { Code, Errors } from '../../base/errors.js';
import { type GrpcStatus, trailersOnly } from '../../wire/grpc.js';
import type { OutgoingHeaders } from '../../wire/headers.js';

const TOO_MANY_REQUESTS = trailersOnly(200, '', Errors.tooManyRequests, true);

export class RejectionTrailers {
  private message = '';
  private repeated: OutgoingHeaders | undefined;

  of(subtype: string, status: GrpcStatus): OutgoingHeaders {
    if (subtype !== '') return trailersOnly(200, subtype, status);
    if (status.message === Errors.tooManyRequests.message) return TOO_MANY_REQUESTS;
    if (status.code !== Code.resourceExhausted) return trailersOnly(200, '', status);
    if (status.message !== this.message) {
      this.message = status.message;
      this.repeated = undefined;
      return trailersOnly(200, '', status);
    }
    this.repeated ??= trailersOnly(200, '', status, true);
    return this.repeated;
  }
}
