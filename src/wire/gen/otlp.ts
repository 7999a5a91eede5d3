// Made by tools/generate/gen-proto.ts from proto/otlp.proto: change those and run `npm run gen`.
//
// Per message M: newM, sizeM, encodeM, writeM, decodeM for everybody; mergeM and prependM for
// the other generated modules; MDescription for code that walks over fields.

import { type Arena } from '../../base/arena.js';
import { EMPTY_BYTES } from '../../base/bytes.js';
import { describeMessage, type EnumDescription, type MessageDescription as DescriptionOf } from '../description.js';
import { Reader, type Writer, writerOf, written } from '../protobuf.js';
import { sizeText } from '../utf8.js';
import { sizeBlock, sizeIdentity, sizeVarint } from '../varint.js';

export const SpanKind = {
  unspecified: 0,
  internal: 1,
  server: 2,
} as const;

export const SpanKindDescription: EnumDescription = {
  name: 'otlp.SpanKind',
  since: undefined,
  values: [
    { name: 'SPAN_KIND_UNSPECIFIED', number: 0, since: undefined },
    { name: 'SPAN_KIND_INTERNAL', number: 1, since: undefined },
    { name: 'SPAN_KIND_SERVER', number: 2, since: undefined },
  ],
};

export const StatusCode = {
  unset: 0,
  ok: 1,
  error: 2,
} as const;

export const StatusCodeDescription: EnumDescription = {
  name: 'otlp.StatusCode',
  since: undefined,
  values: [
    { name: 'STATUS_CODE_UNSET', number: 0, since: undefined },
    { name: 'STATUS_CODE_OK', number: 1, since: undefined },
    { name: 'STATUS_CODE_ERROR', number: 2, since: undefined },
  ],
};

export interface ExportTraceServiceRequest {
  resourceSpans: ResourceSpans[];
}

export function newExportTraceServiceRequest(init?: Partial<ExportTraceServiceRequest>): ExportTraceServiceRequest {
  if (init === undefined) {
    return {
      resourceSpans: [],
    };
  }
  return {
    resourceSpans: init.resourceSpans ?? [],
  };
}

export function sizeExportTraceServiceRequest(m: ExportTraceServiceRequest): number {
  let n = 0;
  for (let i = 0; i < m.resourceSpans.length; i++) {
    n += 1 + sizeBlock(sizeResourceSpans((m.resourceSpans[i] as ResourceSpans)));
  }
  return n;
}

export function prependExportTraceServiceRequest(m: ExportTraceServiceRequest, w: Writer): void {
  for (let i = m.resourceSpans.length - 1; i >= 0; i--) {
    const end = w.at;
    prependResourceSpans(m.resourceSpans[i] as ResourceSpans, w);
    w.varint(end - w.at);
    w.byte(10);
  }
}

export function encodeExportTraceServiceRequest(m: ExportTraceServiceRequest, arena?: Arena): Uint8Array {
  const w = writerOf(sizeExportTraceServiceRequest(m), arena);
  prependExportTraceServiceRequest(m, w);
  return written(w);
}

export function writeExportTraceServiceRequest(m: ExportTraceServiceRequest, w: Writer): void {
  const end = w.at + sizeExportTraceServiceRequest(m);
  w.at = end;
  prependExportTraceServiceRequest(m, w);
  w.at = end;
}

export function decodeExportTraceServiceRequest(bytes: Uint8Array): ExportTraceServiceRequest {
  const m = newExportTraceServiceRequest();
  mergeExportTraceServiceRequest(m, new Reader(bytes));
  return m;
}

export function mergeExportTraceServiceRequest(m: ExportTraceServiceRequest, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 10: {
        const value = newResourceSpans();
        const end = r.open();
        mergeResourceSpans(value, r);
        r.close(end);
        m.resourceSpans.push(value);
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const ExportTraceServiceRequestDescription: DescriptionOf<ExportTraceServiceRequest> = /* @__PURE__ */ describeMessage({
  name: 'otlp.ExportTraceServiceRequest',
  syntax: 'proto3',
  since: undefined,
  create: newExportTraceServiceRequest,
  encode: encodeExportTraceServiceRequest,
  decode: decodeExportTraceServiceRequest,
  fields: () => [
    {
      number: 1,
      name: 'resource_spans',
      jsonName: 'resourceSpans',
      property: 'resourceSpans',
      type: 'message',
      kind: 'plain',
      repeated: true,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => ResourceSpansDescription,
      enumeration: undefined,
      since: undefined,
    },
  ],
});

export interface ExportTraceServiceResponse {
  partialSuccess: ExportTracePartialSuccess | undefined;
}

export function newExportTraceServiceResponse(init?: Partial<ExportTraceServiceResponse>): ExportTraceServiceResponse {
  if (init === undefined) {
    return {
      partialSuccess: undefined,
    };
  }
  return {
    partialSuccess: init.partialSuccess,
  };
}

export function sizeExportTraceServiceResponse(m: ExportTraceServiceResponse): number {
  let n = 0;
  if (m.partialSuccess !== undefined) n += 1 + sizeBlock(sizeExportTracePartialSuccess(m.partialSuccess));
  return n;
}

export function prependExportTraceServiceResponse(m: ExportTraceServiceResponse, w: Writer): void {
  if (m.partialSuccess !== undefined) {
    const end = w.at;
    prependExportTracePartialSuccess(m.partialSuccess, w);
    w.varint(end - w.at);
    w.byte(10);
  }
}

export function encodeExportTraceServiceResponse(m: ExportTraceServiceResponse, arena?: Arena): Uint8Array {
  const w = writerOf(sizeExportTraceServiceResponse(m), arena);
  prependExportTraceServiceResponse(m, w);
  return written(w);
}

export function writeExportTraceServiceResponse(m: ExportTraceServiceResponse, w: Writer): void {
  const end = w.at + sizeExportTraceServiceResponse(m);
  w.at = end;
  prependExportTraceServiceResponse(m, w);
  w.at = end;
}

export function decodeExportTraceServiceResponse(bytes: Uint8Array): ExportTraceServiceResponse {
  const m = newExportTraceServiceResponse();
  mergeExportTraceServiceResponse(m, new Reader(bytes));
  return m;
}

export function mergeExportTraceServiceResponse(m: ExportTraceServiceResponse, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 10: {
        const end = r.open();
        const value = m.partialSuccess ?? newExportTracePartialSuccess();
        m.partialSuccess = value;
        mergeExportTracePartialSuccess(value, r);
        r.close(end);
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const ExportTraceServiceResponseDescription: DescriptionOf<ExportTraceServiceResponse> = /* @__PURE__ */ describeMessage({
  name: 'otlp.ExportTraceServiceResponse',
  syntax: 'proto3',
  since: undefined,
  create: newExportTraceServiceResponse,
  encode: encodeExportTraceServiceResponse,
  decode: decodeExportTraceServiceResponse,
  fields: () => [
    {
      number: 1,
      name: 'partial_success',
      jsonName: 'partialSuccess',
      property: 'partialSuccess',
      type: 'message',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => ExportTracePartialSuccessDescription,
      enumeration: undefined,
      since: undefined,
    },
  ],
});

export interface ExportTracePartialSuccess {
  rejectedSpans: number;
  errorMessage: string;
}

export function newExportTracePartialSuccess(init?: Partial<ExportTracePartialSuccess>): ExportTracePartialSuccess {
  if (init === undefined) {
    return {
      rejectedSpans: 0,
      errorMessage: '',
    };
  }
  return {
    rejectedSpans: init.rejectedSpans ?? 0,
    errorMessage: init.errorMessage ?? '',
  };
}

export function sizeExportTracePartialSuccess(m: ExportTracePartialSuccess): number {
  let n = 0;
  if (m.rejectedSpans !== 0) n += 1 + sizeVarint(m.rejectedSpans);
  if (m.errorMessage.length !== 0) n += 1 + sizeBlock(sizeText(m.errorMessage));
  return n;
}

export function prependExportTracePartialSuccess(m: ExportTracePartialSuccess, w: Writer): void {
  if (m.errorMessage.length !== 0) {
    w.text(m.errorMessage);
    w.byte(18);
  }
  if (m.rejectedSpans !== 0) {
    w.varint(m.rejectedSpans);
    w.byte(8);
  }
}

export function encodeExportTracePartialSuccess(m: ExportTracePartialSuccess, arena?: Arena): Uint8Array {
  const w = writerOf(sizeExportTracePartialSuccess(m), arena);
  prependExportTracePartialSuccess(m, w);
  return written(w);
}

export function writeExportTracePartialSuccess(m: ExportTracePartialSuccess, w: Writer): void {
  const end = w.at + sizeExportTracePartialSuccess(m);
  w.at = end;
  prependExportTracePartialSuccess(m, w);
  w.at = end;
}

export function decodeExportTracePartialSuccess(bytes: Uint8Array): ExportTracePartialSuccess {
  const m = newExportTracePartialSuccess();
  mergeExportTracePartialSuccess(m, new Reader(bytes));
  return m;
}

export function mergeExportTracePartialSuccess(m: ExportTracePartialSuccess, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 8: {
        m.rejectedSpans = r.counter();
        break;
      }
      case 18: {
        m.errorMessage = r.text();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const ExportTracePartialSuccessDescription: DescriptionOf<ExportTracePartialSuccess> = /* @__PURE__ */ describeMessage({
  name: 'otlp.ExportTracePartialSuccess',
  syntax: 'proto3',
  since: undefined,
  create: newExportTracePartialSuccess,
  encode: encodeExportTracePartialSuccess,
  decode: decodeExportTracePartialSuccess,
  fields: () => [
    {
      number: 1,
      name: 'rejected_spans',
      jsonName: 'rejectedSpans',
      property: 'rejectedSpans',
      type: 'int64',
      kind: 'counter',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 2,
      name: 'error_message',
      jsonName: 'errorMessage',
      property: 'errorMessage',
      type: 'string',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: undefined,
    },
  ],
});

export interface ResourceSpans {
  resource: Resource | undefined;
  scopeSpans: ScopeSpans[];
  schemaUrl: string;
}

export function newResourceSpans(init?: Partial<ResourceSpans>): ResourceSpans {
  if (init === undefined) {
    return {
      resource: undefined,
      scopeSpans: [],
      schemaUrl: '',
    };
  }
  return {
    resource: init.resource,
    scopeSpans: init.scopeSpans ?? [],
    schemaUrl: init.schemaUrl ?? '',
  };
}

export function sizeResourceSpans(m: ResourceSpans): number {
  let n = 0;
  if (m.resource !== undefined) n += 1 + sizeBlock(sizeResource(m.resource));
  for (let i = 0; i < m.scopeSpans.length; i++) {
    n += 1 + sizeBlock(sizeScopeSpans((m.scopeSpans[i] as ScopeSpans)));
  }
  if (m.schemaUrl.length !== 0) n += 1 + sizeBlock(sizeText(m.schemaUrl));
  return n;
}

export function prependResourceSpans(m: ResourceSpans, w: Writer): void {
  if (m.schemaUrl.length !== 0) {
    w.text(m.schemaUrl);
    w.byte(26);
  }
  for (let i = m.scopeSpans.length - 1; i >= 0; i--) {
    const end = w.at;
    prependScopeSpans(m.scopeSpans[i] as ScopeSpans, w);
    w.varint(end - w.at);
    w.byte(18);
  }
  if (m.resource !== undefined) {
    const end = w.at;
    prependResource(m.resource, w);
    w.varint(end - w.at);
    w.byte(10);
  }
}

export function encodeResourceSpans(m: ResourceSpans, arena?: Arena): Uint8Array {
  const w = writerOf(sizeResourceSpans(m), arena);
  prependResourceSpans(m, w);
  return written(w);
}

export function writeResourceSpans(m: ResourceSpans, w: Writer): void {
  const end = w.at + sizeResourceSpans(m);
  w.at = end;
  prependResourceSpans(m, w);
  w.at = end;
}

export function decodeResourceSpans(bytes: Uint8Array): ResourceSpans {
  const m = newResourceSpans();
  mergeResourceSpans(m, new Reader(bytes));
  return m;
}

export function mergeResourceSpans(m: ResourceSpans, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 10: {
        const end = r.open();
        const value = m.resource ?? newResource();
        m.resource = value;
        mergeResource(value, r);
        r.close(end);
        break;
      }
      case 18: {
        const value = newScopeSpans();
        const end = r.open();
        mergeScopeSpans(value, r);
        r.close(end);
        m.scopeSpans.push(value);
        break;
      }
      case 26: {
        m.schemaUrl = r.text();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const ResourceSpansDescription: DescriptionOf<ResourceSpans> = /* @__PURE__ */ describeMessage({
  name: 'otlp.ResourceSpans',
  syntax: 'proto3',
  since: undefined,
  create: newResourceSpans,
  encode: encodeResourceSpans,
  decode: decodeResourceSpans,
  fields: () => [
    {
      number: 1,
      name: 'resource',
      jsonName: 'resource',
      property: 'resource',
      type: 'message',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => ResourceDescription,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 2,
      name: 'scope_spans',
      jsonName: 'scopeSpans',
      property: 'scopeSpans',
      type: 'message',
      kind: 'plain',
      repeated: true,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => ScopeSpansDescription,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 3,
      name: 'schema_url',
      jsonName: 'schemaUrl',
      property: 'schemaUrl',
      type: 'string',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: undefined,
    },
  ],
});

export interface Resource {
  attributes: KeyValue[];
}

export function newResource(init?: Partial<Resource>): Resource {
  if (init === undefined) {
    return {
      attributes: [],
    };
  }
  return {
    attributes: init.attributes ?? [],
  };
}

export function sizeResource(m: Resource): number {
  let n = 0;
  for (let i = 0; i < m.attributes.length; i++) {
    n += 1 + sizeBlock(sizeKeyValue((m.attributes[i] as KeyValue)));
  }
  return n;
}

export function prependResource(m: Resource, w: Writer): void {
  for (let i = m.attributes.length - 1; i >= 0; i--) {
    const end = w.at;
    prependKeyValue(m.attributes[i] as KeyValue, w);
    w.varint(end - w.at);
    w.byte(10);
  }
}

export function encodeResource(m: Resource, arena?: Arena): Uint8Array {
  const w = writerOf(sizeResource(m), arena);
  prependResource(m, w);
  return written(w);
}

export function writeResource(m: Resource, w: Writer): void {
  const end = w.at + sizeResource(m);
  w.at = end;
  prependResource(m, w);
  w.at = end;
}

export function decodeResource(bytes: Uint8Array): Resource {
  const m = newResource();
  mergeResource(m, new Reader(bytes));
  return m;
}

export function mergeResource(m: Resource, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 10: {
        const value = newKeyValue();
        const end = r.open();
        mergeKeyValue(value, r);
        r.close(end);
        m.attributes.push(value);
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const ResourceDescription: DescriptionOf<Resource> = /* @__PURE__ */ describeMessage({
  name: 'otlp.Resource',
  syntax: 'proto3',
  since: undefined,
  create: newResource,
  encode: encodeResource,
  decode: decodeResource,
  fields: () => [
    {
      number: 1,
      name: 'attributes',
      jsonName: 'attributes',
      property: 'attributes',
      type: 'message',
      kind: 'plain',
      repeated: true,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => KeyValueDescription,
      enumeration: undefined,
      since: undefined,
    },
  ],
});

export interface ScopeSpans {
  scope: InstrumentationScope | undefined;
  spans: Span[];
  schemaUrl: string;
}

export function newScopeSpans(init?: Partial<ScopeSpans>): ScopeSpans {
  if (init === undefined) {
    return {
      scope: undefined,
      spans: [],
      schemaUrl: '',
    };
  }
  return {
    scope: init.scope,
    spans: init.spans ?? [],
    schemaUrl: init.schemaUrl ?? '',
  };
}

export function sizeScopeSpans(m: ScopeSpans): number {
  let n = 0;
  if (m.scope !== undefined) n += 1 + sizeBlock(sizeInstrumentationScope(m.scope));
  for (let i = 0; i < m.spans.length; i++) {
    n += 1 + sizeBlock(sizeSpan((m.spans[i] as Span)));
  }
  if (m.schemaUrl.length !== 0) n += 1 + sizeBlock(sizeText(m.schemaUrl));
  return n;
}

export function prependScopeSpans(m: ScopeSpans, w: Writer): void {
  if (m.schemaUrl.length !== 0) {
    w.text(m.schemaUrl);
    w.byte(26);
  }
  for (let i = m.spans.length - 1; i >= 0; i--) {
    const end = w.at;
    prependSpan(m.spans[i] as Span, w);
    w.varint(end - w.at);
    w.byte(18);
  }
  if (m.scope !== undefined) {
    const end = w.at;
    prependInstrumentationScope(m.scope, w);
    w.varint(end - w.at);
    w.byte(10);
  }
}

export function encodeScopeSpans(m: ScopeSpans, arena?: Arena): Uint8Array {
  const w = writerOf(sizeScopeSpans(m), arena);
  prependScopeSpans(m, w);
  return written(w);
}

export function writeScopeSpans(m: ScopeSpans, w: Writer): void {
  const end = w.at + sizeScopeSpans(m);
  w.at = end;
  prependScopeSpans(m, w);
  w.at = end;
}

export function decodeScopeSpans(bytes: Uint8Array): ScopeSpans {
  const m = newScopeSpans();
  mergeScopeSpans(m, new Reader(bytes));
  return m;
}

export function mergeScopeSpans(m: ScopeSpans, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 10: {
        const end = r.open();
        const value = m.scope ?? newInstrumentationScope();
        m.scope = value;
        mergeInstrumentationScope(value, r);
        r.close(end);
        break;
      }
      case 18: {
        const value = newSpan();
        const end = r.open();
        mergeSpan(value, r);
        r.close(end);
        m.spans.push(value);
        break;
      }
      case 26: {
        m.schemaUrl = r.text();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const ScopeSpansDescription: DescriptionOf<ScopeSpans> = /* @__PURE__ */ describeMessage({
  name: 'otlp.ScopeSpans',
  syntax: 'proto3',
  since: undefined,
  create: newScopeSpans,
  encode: encodeScopeSpans,
  decode: decodeScopeSpans,
  fields: () => [
    {
      number: 1,
      name: 'scope',
      jsonName: 'scope',
      property: 'scope',
      type: 'message',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => InstrumentationScopeDescription,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 2,
      name: 'spans',
      jsonName: 'spans',
      property: 'spans',
      type: 'message',
      kind: 'plain',
      repeated: true,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => SpanDescription,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 3,
      name: 'schema_url',
      jsonName: 'schemaUrl',
      property: 'schemaUrl',
      type: 'string',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: undefined,
    },
  ],
});

export interface InstrumentationScope {
  name: string;
  version: string;
}

export function newInstrumentationScope(init?: Partial<InstrumentationScope>): InstrumentationScope {
  if (init === undefined) {
    return {
      name: '',
      version: '',
    };
  }
  return {
    name: init.name ?? '',
    version: init.version ?? '',
  };
}

export function sizeInstrumentationScope(m: InstrumentationScope): number {
  let n = 0;
  if (m.name.length !== 0) n += 1 + sizeBlock(sizeText(m.name));
  if (m.version.length !== 0) n += 1 + sizeBlock(sizeText(m.version));
  return n;
}

export function prependInstrumentationScope(m: InstrumentationScope, w: Writer): void {
  if (m.version.length !== 0) {
    w.text(m.version);
    w.byte(18);
  }
  if (m.name.length !== 0) {
    w.text(m.name);
    w.byte(10);
  }
}

export function encodeInstrumentationScope(m: InstrumentationScope, arena?: Arena): Uint8Array {
  const w = writerOf(sizeInstrumentationScope(m), arena);
  prependInstrumentationScope(m, w);
  return written(w);
}

export function writeInstrumentationScope(m: InstrumentationScope, w: Writer): void {
  const end = w.at + sizeInstrumentationScope(m);
  w.at = end;
  prependInstrumentationScope(m, w);
  w.at = end;
}

export function decodeInstrumentationScope(bytes: Uint8Array): InstrumentationScope {
  const m = newInstrumentationScope();
  mergeInstrumentationScope(m, new Reader(bytes));
  return m;
}

export function mergeInstrumentationScope(m: InstrumentationScope, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 10: {
        m.name = r.text();
        break;
      }
      case 18: {
        m.version = r.text();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const InstrumentationScopeDescription: DescriptionOf<InstrumentationScope> = /* @__PURE__ */ describeMessage({
  name: 'otlp.InstrumentationScope',
  syntax: 'proto3',
  since: undefined,
  create: newInstrumentationScope,
  encode: encodeInstrumentationScope,
  decode: decodeInstrumentationScope,
  fields: () => [
    {
      number: 1,
      name: 'name',
      jsonName: 'name',
      property: 'name',
      type: 'string',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 2,
      name: 'version',
      jsonName: 'version',
      property: 'version',
      type: 'string',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: undefined,
    },
  ],
});

export interface Span {
  traceId: Uint8Array;
  spanId: Uint8Array;
  traceState: string;
  parentSpanId: Uint8Array;
  name: string;
  kind: number;
  startTimeUnixNano: bigint;
  endTimeUnixNano: bigint;
  attributes: KeyValue[];
  events: SpanEvent[];
  status: Status | undefined;
  flags: number;
}

export function newSpan(init?: Partial<Span>): Span {
  if (init === undefined) {
    return {
      traceId: EMPTY_BYTES,
      spanId: EMPTY_BYTES,
      traceState: '',
      parentSpanId: EMPTY_BYTES,
      name: '',
      kind: 0,
      startTimeUnixNano: 0n,
      endTimeUnixNano: 0n,
      attributes: [],
      events: [],
      status: undefined,
      flags: 0,
    };
  }
  return {
    traceId: init.traceId ?? EMPTY_BYTES,
    spanId: init.spanId ?? EMPTY_BYTES,
    traceState: init.traceState ?? '',
    parentSpanId: init.parentSpanId ?? EMPTY_BYTES,
    name: init.name ?? '',
    kind: init.kind ?? 0,
    startTimeUnixNano: init.startTimeUnixNano ?? 0n,
    endTimeUnixNano: init.endTimeUnixNano ?? 0n,
    attributes: init.attributes ?? [],
    events: init.events ?? [],
    status: init.status,
    flags: init.flags ?? 0,
  };
}

export function sizeSpan(m: Span): number {
  let n = 0;
  if (m.traceId.length !== 0) n += 1 + sizeBlock(m.traceId.length);
  if (m.spanId.length !== 0) n += 1 + sizeBlock(m.spanId.length);
  if (m.traceState.length !== 0) n += 1 + sizeBlock(sizeText(m.traceState));
  if (m.parentSpanId.length !== 0) n += 1 + sizeBlock(m.parentSpanId.length);
  if (m.name.length !== 0) n += 1 + sizeBlock(sizeText(m.name));
  if (m.kind !== 0) n += 1 + sizeVarint(m.kind);
  if (m.startTimeUnixNano !== 0n) n += 1 + 8;
  if (m.endTimeUnixNano !== 0n) n += 1 + 8;
  for (let i = 0; i < m.attributes.length; i++) {
    n += 1 + sizeBlock(sizeKeyValue((m.attributes[i] as KeyValue)));
  }
  for (let i = 0; i < m.events.length; i++) {
    n += 1 + sizeBlock(sizeSpanEvent((m.events[i] as SpanEvent)));
  }
  if (m.status !== undefined) n += 1 + sizeBlock(sizeStatus(m.status));
  if (m.flags !== 0) n += 2 + 4;
  return n;
}

export function prependSpan(m: Span, w: Writer): void {
  if (m.flags !== 0) {
    w.fixed32(m.flags);
    w.varint(133);
  }
  if (m.status !== undefined) {
    const end = w.at;
    prependStatus(m.status, w);
    w.varint(end - w.at);
    w.byte(122);
  }
  for (let i = m.events.length - 1; i >= 0; i--) {
    const end = w.at;
    prependSpanEvent(m.events[i] as SpanEvent, w);
    w.varint(end - w.at);
    w.byte(90);
  }
  for (let i = m.attributes.length - 1; i >= 0; i--) {
    const end = w.at;
    prependKeyValue(m.attributes[i] as KeyValue, w);
    w.varint(end - w.at);
    w.byte(74);
  }
  if (m.endTimeUnixNano !== 0n) {
    w.fixed64(m.endTimeUnixNano);
    w.byte(65);
  }
  if (m.startTimeUnixNano !== 0n) {
    w.fixed64(m.startTimeUnixNano);
    w.byte(57);
  }
  if (m.kind !== 0) {
    w.varint(m.kind);
    w.byte(48);
  }
  if (m.name.length !== 0) {
    w.text(m.name);
    w.byte(42);
  }
  if (m.parentSpanId.length !== 0) {
    w.block(m.parentSpanId);
    w.byte(34);
  }
  if (m.traceState.length !== 0) {
    w.text(m.traceState);
    w.byte(26);
  }
  if (m.spanId.length !== 0) {
    w.block(m.spanId);
    w.byte(18);
  }
  if (m.traceId.length !== 0) {
    w.block(m.traceId);
    w.byte(10);
  }
}

export function encodeSpan(m: Span, arena?: Arena): Uint8Array {
  const w = writerOf(sizeSpan(m), arena);
  prependSpan(m, w);
  return written(w);
}

export function writeSpan(m: Span, w: Writer): void {
  const end = w.at + sizeSpan(m);
  w.at = end;
  prependSpan(m, w);
  w.at = end;
}

export function decodeSpan(bytes: Uint8Array): Span {
  const m = newSpan();
  mergeSpan(m, new Reader(bytes));
  return m;
}

export function mergeSpan(m: Span, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 10: {
        m.traceId = r.view();
        break;
      }
      case 18: {
        m.spanId = r.view();
        break;
      }
      case 26: {
        m.traceState = r.text();
        break;
      }
      case 34: {
        m.parentSpanId = r.view();
        break;
      }
      case 42: {
        m.name = r.text();
        break;
      }
      case 48: {
        m.kind = r.int32();
        break;
      }
      case 57: {
        m.startTimeUnixNano = r.fixed64();
        break;
      }
      case 65: {
        m.endTimeUnixNano = r.fixed64();
        break;
      }
      case 74: {
        const value = newKeyValue();
        const end = r.open();
        mergeKeyValue(value, r);
        r.close(end);
        m.attributes.push(value);
        break;
      }
      case 90: {
        const value = newSpanEvent();
        const end = r.open();
        mergeSpanEvent(value, r);
        r.close(end);
        m.events.push(value);
        break;
      }
      case 122: {
        const end = r.open();
        const value = m.status ?? newStatus();
        m.status = value;
        mergeStatus(value, r);
        r.close(end);
        break;
      }
      case 133: {
        m.flags = r.fixed32();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const SpanDescription: DescriptionOf<Span> = /* @__PURE__ */ describeMessage({
  name: 'otlp.Span',
  syntax: 'proto3',
  since: undefined,
  create: newSpan,
  encode: encodeSpan,
  decode: decodeSpan,
  fields: () => [
    {
      number: 1,
      name: 'trace_id',
      jsonName: 'traceId',
      property: 'traceId',
      type: 'bytes',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 2,
      name: 'span_id',
      jsonName: 'spanId',
      property: 'spanId',
      type: 'bytes',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 3,
      name: 'trace_state',
      jsonName: 'traceState',
      property: 'traceState',
      type: 'string',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 4,
      name: 'parent_span_id',
      jsonName: 'parentSpanId',
      property: 'parentSpanId',
      type: 'bytes',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 5,
      name: 'name',
      jsonName: 'name',
      property: 'name',
      type: 'string',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 6,
      name: 'kind',
      jsonName: 'kind',
      property: 'kind',
      type: 'enum',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: undefined,
      enumeration: SpanKindDescription,
      since: undefined,
    },
    {
      number: 7,
      name: 'start_time_unix_nano',
      jsonName: 'startTimeUnixNano',
      property: 'startTimeUnixNano',
      type: 'fixed64',
      kind: 'identity',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 8,
      name: 'end_time_unix_nano',
      jsonName: 'endTimeUnixNano',
      property: 'endTimeUnixNano',
      type: 'fixed64',
      kind: 'identity',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 9,
      name: 'attributes',
      jsonName: 'attributes',
      property: 'attributes',
      type: 'message',
      kind: 'plain',
      repeated: true,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => KeyValueDescription,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 11,
      name: 'events',
      jsonName: 'events',
      property: 'events',
      type: 'message',
      kind: 'plain',
      repeated: true,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => SpanEventDescription,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 15,
      name: 'status',
      jsonName: 'status',
      property: 'status',
      type: 'message',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => StatusDescription,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 16,
      name: 'flags',
      jsonName: 'flags',
      property: 'flags',
      type: 'fixed32',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: undefined,
    },
  ],
});

export interface SpanEvent {
  timeUnixNano: bigint;
  name: string;
  attributes: KeyValue[];
}

export function newSpanEvent(init?: Partial<SpanEvent>): SpanEvent {
  if (init === undefined) {
    return {
      timeUnixNano: 0n,
      name: '',
      attributes: [],
    };
  }
  return {
    timeUnixNano: init.timeUnixNano ?? 0n,
    name: init.name ?? '',
    attributes: init.attributes ?? [],
  };
}

export function sizeSpanEvent(m: SpanEvent): number {
  let n = 0;
  if (m.timeUnixNano !== 0n) n += 1 + 8;
  if (m.name.length !== 0) n += 1 + sizeBlock(sizeText(m.name));
  for (let i = 0; i < m.attributes.length; i++) {
    n += 1 + sizeBlock(sizeKeyValue((m.attributes[i] as KeyValue)));
  }
  return n;
}

export function prependSpanEvent(m: SpanEvent, w: Writer): void {
  for (let i = m.attributes.length - 1; i >= 0; i--) {
    const end = w.at;
    prependKeyValue(m.attributes[i] as KeyValue, w);
    w.varint(end - w.at);
    w.byte(26);
  }
  if (m.name.length !== 0) {
    w.text(m.name);
    w.byte(18);
  }
  if (m.timeUnixNano !== 0n) {
    w.fixed64(m.timeUnixNano);
    w.byte(9);
  }
}

export function encodeSpanEvent(m: SpanEvent, arena?: Arena): Uint8Array {
  const w = writerOf(sizeSpanEvent(m), arena);
  prependSpanEvent(m, w);
  return written(w);
}

export function writeSpanEvent(m: SpanEvent, w: Writer): void {
  const end = w.at + sizeSpanEvent(m);
  w.at = end;
  prependSpanEvent(m, w);
  w.at = end;
}

export function decodeSpanEvent(bytes: Uint8Array): SpanEvent {
  const m = newSpanEvent();
  mergeSpanEvent(m, new Reader(bytes));
  return m;
}

export function mergeSpanEvent(m: SpanEvent, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 9: {
        m.timeUnixNano = r.fixed64();
        break;
      }
      case 18: {
        m.name = r.text();
        break;
      }
      case 26: {
        const value = newKeyValue();
        const end = r.open();
        mergeKeyValue(value, r);
        r.close(end);
        m.attributes.push(value);
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const SpanEventDescription: DescriptionOf<SpanEvent> = /* @__PURE__ */ describeMessage({
  name: 'otlp.SpanEvent',
  syntax: 'proto3',
  since: undefined,
  create: newSpanEvent,
  encode: encodeSpanEvent,
  decode: decodeSpanEvent,
  fields: () => [
    {
      number: 1,
      name: 'time_unix_nano',
      jsonName: 'timeUnixNano',
      property: 'timeUnixNano',
      type: 'fixed64',
      kind: 'identity',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 2,
      name: 'name',
      jsonName: 'name',
      property: 'name',
      type: 'string',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 3,
      name: 'attributes',
      jsonName: 'attributes',
      property: 'attributes',
      type: 'message',
      kind: 'plain',
      repeated: true,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => KeyValueDescription,
      enumeration: undefined,
      since: undefined,
    },
  ],
});

export interface Status {
  message: string;
  code: number;
}

export function newStatus(init?: Partial<Status>): Status {
  if (init === undefined) {
    return {
      message: '',
      code: 0,
    };
  }
  return {
    message: init.message ?? '',
    code: init.code ?? 0,
  };
}

export function sizeStatus(m: Status): number {
  let n = 0;
  if (m.message.length !== 0) n += 1 + sizeBlock(sizeText(m.message));
  if (m.code !== 0) n += 1 + sizeVarint(m.code);
  return n;
}

export function prependStatus(m: Status, w: Writer): void {
  if (m.code !== 0) {
    w.varint(m.code);
    w.byte(24);
  }
  if (m.message.length !== 0) {
    w.text(m.message);
    w.byte(18);
  }
}

export function encodeStatus(m: Status, arena?: Arena): Uint8Array {
  const w = writerOf(sizeStatus(m), arena);
  prependStatus(m, w);
  return written(w);
}

export function writeStatus(m: Status, w: Writer): void {
  const end = w.at + sizeStatus(m);
  w.at = end;
  prependStatus(m, w);
  w.at = end;
}

export function decodeStatus(bytes: Uint8Array): Status {
  const m = newStatus();
  mergeStatus(m, new Reader(bytes));
  return m;
}

export function mergeStatus(m: Status, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 18: {
        m.message = r.text();
        break;
      }
      case 24: {
        m.code = r.int32();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const StatusDescription: DescriptionOf<Status> = /* @__PURE__ */ describeMessage({
  name: 'otlp.Status',
  syntax: 'proto3',
  since: undefined,
  create: newStatus,
  encode: encodeStatus,
  decode: decodeStatus,
  fields: () => [
    {
      number: 2,
      name: 'message',
      jsonName: 'message',
      property: 'message',
      type: 'string',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 3,
      name: 'code',
      jsonName: 'code',
      property: 'code',
      type: 'enum',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: undefined,
      enumeration: StatusCodeDescription,
      since: undefined,
    },
  ],
});

export interface KeyValue {
  key: string;
  value: AnyValue | undefined;
}

export function newKeyValue(init?: Partial<KeyValue>): KeyValue {
  if (init === undefined) {
    return {
      key: '',
      value: undefined,
    };
  }
  return {
    key: init.key ?? '',
    value: init.value,
  };
}

export function sizeKeyValue(m: KeyValue): number {
  let n = 0;
  if (m.key.length !== 0) n += 1 + sizeBlock(sizeText(m.key));
  if (m.value !== undefined) n += 1 + sizeBlock(sizeAnyValue(m.value));
  return n;
}

export function prependKeyValue(m: KeyValue, w: Writer): void {
  if (m.value !== undefined) {
    const end = w.at;
    prependAnyValue(m.value, w);
    w.varint(end - w.at);
    w.byte(18);
  }
  if (m.key.length !== 0) {
    w.text(m.key);
    w.byte(10);
  }
}

export function encodeKeyValue(m: KeyValue, arena?: Arena): Uint8Array {
  const w = writerOf(sizeKeyValue(m), arena);
  prependKeyValue(m, w);
  return written(w);
}

export function writeKeyValue(m: KeyValue, w: Writer): void {
  const end = w.at + sizeKeyValue(m);
  w.at = end;
  prependKeyValue(m, w);
  w.at = end;
}

export function decodeKeyValue(bytes: Uint8Array): KeyValue {
  const m = newKeyValue();
  mergeKeyValue(m, new Reader(bytes));
  return m;
}

export function mergeKeyValue(m: KeyValue, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 10: {
        m.key = r.text();
        break;
      }
      case 18: {
        const end = r.open();
        const value = m.value ?? newAnyValue();
        m.value = value;
        mergeAnyValue(value, r);
        r.close(end);
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const KeyValueDescription: DescriptionOf<KeyValue> = /* @__PURE__ */ describeMessage({
  name: 'otlp.KeyValue',
  syntax: 'proto3',
  since: undefined,
  create: newKeyValue,
  encode: encodeKeyValue,
  decode: decodeKeyValue,
  fields: () => [
    {
      number: 1,
      name: 'key',
      jsonName: 'key',
      property: 'key',
      type: 'string',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: undefined,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 2,
      name: 'value',
      jsonName: 'value',
      property: 'value',
      type: 'message',
      kind: 'plain',
      repeated: false,
      presence: 'implicit',
      presenceBit: 0,
      oneof: undefined,
      message: () => AnyValueDescription,
      enumeration: undefined,
      since: undefined,
    },
  ],
});

export interface AnyValue {
  stringValue: string | undefined;
  boolValue: boolean | undefined;
  intValue: bigint | undefined;
}

export function newAnyValue(init?: Partial<AnyValue>): AnyValue {
  if (init === undefined) {
    return {
      stringValue: undefined,
      boolValue: undefined,
      intValue: undefined,
    };
  }
  return {
    stringValue: init.stringValue,
    boolValue: init.boolValue,
    intValue: init.intValue,
  };
}

export function sizeAnyValue(m: AnyValue): number {
  let n = 0;
  if (m.stringValue !== undefined) n += 1 + sizeBlock(sizeText(m.stringValue));
  if (m.boolValue !== undefined) n += 1 + 1;
  if (m.intValue !== undefined) n += 1 + sizeIdentity(m.intValue);
  return n;
}

export function prependAnyValue(m: AnyValue, w: Writer): void {
  if (m.intValue !== undefined) {
    w.identity(m.intValue);
    w.byte(24);
  }
  if (m.boolValue !== undefined) {
    w.byte(m.boolValue ? 1 : 0);
    w.byte(16);
  }
  if (m.stringValue !== undefined) {
    w.text(m.stringValue);
    w.byte(10);
  }
}

export function encodeAnyValue(m: AnyValue, arena?: Arena): Uint8Array {
  const w = writerOf(sizeAnyValue(m), arena);
  prependAnyValue(m, w);
  return written(w);
}

export function writeAnyValue(m: AnyValue, w: Writer): void {
  const end = w.at + sizeAnyValue(m);
  w.at = end;
  prependAnyValue(m, w);
  w.at = end;
}

export function decodeAnyValue(bytes: Uint8Array): AnyValue {
  const m = newAnyValue();
  mergeAnyValue(m, new Reader(bytes));
  return m;
}

export function mergeAnyValue(m: AnyValue, r: Reader): void {
  while (r.at < r.end) {
    const tag = r.tag();
    switch (tag) {
      case 10: {
        m.boolValue = undefined;
        m.intValue = undefined;
        m.stringValue = r.text();
        break;
      }
      case 16: {
        m.stringValue = undefined;
        m.intValue = undefined;
        m.boolValue = r.bool();
        break;
      }
      case 24: {
        m.stringValue = undefined;
        m.boolValue = undefined;
        m.intValue = r.int64();
        break;
      }
      default:
        r.skip(tag);
    }
  }
}

export const AnyValueDescription: DescriptionOf<AnyValue> = /* @__PURE__ */ describeMessage({
  name: 'otlp.AnyValue',
  syntax: 'proto3',
  since: undefined,
  create: newAnyValue,
  encode: encodeAnyValue,
  decode: decodeAnyValue,
  fields: () => [
    {
      number: 1,
      name: 'string_value',
      jsonName: 'stringValue',
      property: 'stringValue',
      type: 'string',
      kind: 'plain',
      repeated: false,
      presence: 'oneof',
      presenceBit: 0,
      oneof: 'value',
      message: undefined,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 2,
      name: 'bool_value',
      jsonName: 'boolValue',
      property: 'boolValue',
      type: 'bool',
      kind: 'plain',
      repeated: false,
      presence: 'oneof',
      presenceBit: 0,
      oneof: 'value',
      message: undefined,
      enumeration: undefined,
      since: undefined,
    },
    {
      number: 3,
      name: 'int_value',
      jsonName: 'intValue',
      property: 'intValue',
      type: 'int64',
      kind: 'identity',
      repeated: false,
      presence: 'oneof',
      presenceBit: 0,
      oneof: 'value',
      message: undefined,
      enumeration: undefined,
      since: undefined,
    },
  ],
});
