// The format `protobuf`: the server's answer as it came, without a newline.
//
// Events of a watch follow one another without lengths. Their answers leave out what only concerns
// the stream they came on.

import { encodeWatchResponse, newWatchResponse } from '../../wire/gen/etcdserverpb.js';
import { messagePrinter } from './messages.js';
import type { Printer } from './results.js';

export const protobufPrinter: Printer = {
  ...messagePrinter((description, message, { out }) => out.write(description.encode(message))),
  watch: ({ response }, { out }) => {
    const { header, events, compactRevision, canceled, created } = response;
    const shown = newWatchResponse({ events, compactRevision, canceled, created });
    shown.header = header;
    out.write(encodeWatchResponse(shown));
  },
};
