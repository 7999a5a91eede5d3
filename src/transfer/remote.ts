// One cluster of a transfer: retries temporary failures and names the cluster in permanent ones.

import { type Client, EtcdError, type RequestOptions } from '../client/client.js';
import { IS_COMPLETE } from '../client/calls/raw-requests.js';
import { backoffMs, isRateLimited, isTemporary } from '../client/calls/transient.js';
import type {
  RangeRequest,
  RangeResponse,
  ResponseHeader,
  TxnRequest,
  TxnResponse,
} from '../wire/gen/etcdserverpb.js';
import { TransferError } from './transfer-error.js';

export interface RetryOptions {
  /** Of the first attempt. Later attempts get longer, so that a slow link makes progress. */
  readonly timeoutMs: number;
  /** How long one request is retried. */
  readonly retryMs: number;
  nowMs(): number;
  sleep(durationMs: number): Promise<void>;
  warn(message: string): void;
}

const TIMEOUT_FACTOR_MAX = 6;

function isRetryable(error: EtcdError): boolean {
  return isTemporary(error) || isRateLimited(error);
}

export class Remote {
  readonly name: string;
  readonly client: Client;
  /** The last error that a request was rejected with. */
  lastError: unknown;
  private readonly options: RetryOptions;

  constructor(name: string, client: Client, options: RetryOptions) {
    this.name = name;
    this.client = client;
    this.options = options;
  }

  readonly range = async (
    request: Partial<RangeRequest>,
  ): Promise<RangeResponse & { header: ResponseHeader }> => {
    const { header, ...response } = await this.retry((limit) =>
      this.client.rpc.kv.range(request, limit),
    );
    if (header !== undefined) return { ...response, header };
    throw new TransferError(
      `${this.name}: a range response has no revision; check that the endpoint is an etcd server`,
    );
  };

  nowMs(): number {
    return this.options.nowMs();
  }

  sleep(durationMs: number): Promise<void> {
    return this.options.sleep(durationMs);
  }

  /** The transaction may be applied more than once, unless its comparisons prevent that. */
  txn(request: Partial<TxnRequest>): Promise<TxnResponse> {
    const complete = { [IS_COMPLETE]: true, ...request };
    return this.retry((limit) => this.client.rpc.kv.txn(complete, limit));
  }

  /** Returns undefined after a temporary failure. */
  async tryOnce<T>(attempt: (limit: RequestOptions) => Promise<T>): Promise<T | undefined> {
    try {
      return await attempt({ timeoutMs: this.options.timeoutMs });
    } catch (error) {
      if (error instanceof EtcdError && isRetryable(error)) return undefined;
      this.lastError = error;
      throw error;
    }
  }

  async retry<T>(attempt: (limit: RequestOptions) => Promise<T>): Promise<T> {
    const { timeoutMs, retryMs, nowMs, sleep, warn } = this.options;
    const endMs = nowMs() + retryMs;
    for (let failures = 0; ; failures++) {
      try {
        return await attempt({ timeoutMs: timeoutMs * Math.min(failures + 1, TIMEOUT_FACTOR_MAX) });
      } catch (error) {
        this.lastError = error;
        if (!(error instanceof EtcdError) || !isRetryable(error) || nowMs() >= endMs) throw error;
        const cause = error.cause instanceof Error ? ` (${error.cause.message})` : '';
        warn(`${this.name}: ${error.message}${cause}; retrying`);
        await sleep(backoffMs(failures));
      }
    }
  }
}
