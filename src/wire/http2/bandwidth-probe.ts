// The PING with which grpc-go estimates the bandwidth. It sends one after each response, unless one is
// open, and each wakes the server. So its acknowledgement waits while the responses are small.
//
// grpc-go enlarges its window only for a sample of two thirds of it, which is at least 43 KB. Keepalives
// have another payload, and never wait here. Source: grpc-go internal/transport/bdp_estimator.go.

export const PROBE_PAYLOAD = Uint8Array.of(2, 4, 16, 16, 9, 14, 7, 7);
/** The data that may be sent before the acknowledgement. */
export const PROBE_HELD_BYTES = 32_768;
export const PROBE_HELD_MS_MAX = 900;
/**
 * grpc-go averages the round trips of its first probes, so a held one would delay the growth of its
 * window for several more. Later, each probe replaces nine tenths of the estimate.
 */
export const PROBES_NEVER_HELD = 10;

export function isBandwidthProbe(bytes: Uint8Array, start: number): boolean {
  return PROBE_PAYLOAD.every((byte, at) => bytes[start + at] === byte);
}
