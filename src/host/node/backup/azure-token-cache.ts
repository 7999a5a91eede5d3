// Keeps a Microsoft Entra token, and renews it in the background while it is still valid.
//
// The SDK's own renewal leaves a rejected promise unhandled if the identity endpoint is down until the
// token expires, which would end the process. It never runs for a token that is reported as expired.

import type { AccessToken, TokenCredential } from '@azure/identity';

const RENEWAL_MS = 300_000;
/** A token must outlast the request that carries it. */
const MARGIN_MS = 30_000;

export class TokenCache implements TokenCredential {
  private readonly source: TokenCredential;
  private readonly wallMs: () => number;
  private token: AccessToken | undefined;
  private renewal: Promise<AccessToken> | undefined;

  constructor(source: TokenCredential, wallMs: () => number) {
    this.source = source;
    this.wallMs = wallMs;
  }

  async getToken(scopes: string | string[]): Promise<AccessToken> {
    const leftMs = (this.token?.expiresOnTimestamp ?? 0) - this.wallMs();
    let { token } = this;
    if (token === undefined || leftMs <= MARGIN_MS) token = await this.renew(scopes);
    else if (leftMs <= RENEWAL_MS) this.renew(scopes).catch(() => undefined);
    return { token: token.token, expiresOnTimestamp: 0 };
  }

  private renew(scopes: string | string[]): Promise<AccessToken> {
    this.renewal ??= this.request(scopes).finally(() => {
      this.renewal = undefined;
    });
    return this.renewal;
  }

  private async request(scopes: string | string[]): Promise<AccessToken> {
    // The SDK's message can be only a code, such as endpoints_resolution_error.
    const token = await this.source.getToken(scopes).catch((cause: Error) => {
      throw new Error(`cannot get a token from Microsoft Entra ID: ${cause.message}`, { cause });
    });
    if (token === null) throw new Error('the identity endpoint returned no token');
    this.token = token;
    return token;
  }
}
