// The npm package oidc-provider on loopback, as the issuer of ID tokens.

import { generateKeyPairSync } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import Provider from 'oidc-provider';

interface TokenOptions {
  readonly audience?: string;
  readonly algorithm?: string;
  readonly lifetimeSeconds?: number;
  readonly claims?: object;
}

export class IdentityProvider {
  readonly issuer: string;
  private readonly port: number;
  private readonly server = createServer((request, response) =>
    this.provider.callback()(request, response),
  );
  private provider: Provider;

  constructor(port: number) {
    this.port = port;
    this.issuer = `http://127.0.0.1:${port}`;
    this.rotateKey();
  }

  rotateKey(): void {
    const key = generateKeyPairSync('rsa', {
      modulusLength: 2048,
      privateKeyEncoding: { format: 'jwk' },
      publicKeyEncoding: { format: 'jwk' },
    }).privateKey;
    this.provider = new Provider(this.issuer, {
      jwks: { keys: [key] },
      claims: { openid: ['sub', 'email', 'email_verified'] },
      enabledJWA: { idTokenSigningAlgValues: ['RS256', 'PS256', 'HS256'] },
    });
  }

  async start(): Promise<void> {
    await once(this.server.listen(this.port, '127.0.0.1'), 'listening');
  }

  stop(): void {
    this.server.close();
    this.server.closeAllConnections();
  }

  tokenFor(
    user: string,
    { audience = 'etcd', algorithm = 'RS256', lifetimeSeconds = 3600, claims }: TokenOptions = {},
  ): Promise<string> {
    const client = new this.provider.Client({
      client_id: audience,
      client_secret: 'a client secret of more than 32 characters',
      redirect_uris: [this.issuer],
      id_token_signed_response_alg: algorithm,
    });
    const token = new this.provider.IdToken({ sub: user, email: user, ...claims }, { client });
    token.scope = 'openid';
    return token.issue({
      use: 'idtoken',
      expiresAt: Math.floor(Date.now() / 1000) + lifetimeSeconds,
    });
  }
}
