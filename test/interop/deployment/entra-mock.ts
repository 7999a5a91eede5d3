// Mocks of Microsoft Entra ID and of Azure's instance metadata service, on loopback. Both issue
// tokens that Azurite accepts.

import { once } from 'node:events';
import http from 'node:http';
import https from 'node:https';
import { text } from 'node:stream/consumers';

export const TENANT = '11111111-1111-1111-1111-111111111111';
const LIFETIME_SECONDS = 3600;

/** With `tls` it is Entra ID, and without it the metadata service. */
export async function startIdentityMock(t, tls) {
  const mock = { origin: '', isRefusing: false, requests: [] };
  const server = tls === undefined ? http.createServer() : https.createServer(tls);
  server.on('request', async (request, response) => {
    const url = new URL(request.url, mock.origin);
    const respond = (status, body) =>
      response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));
    if (url.pathname.endsWith('/openid-configuration')) return respond(200, metadata(mock.origin));
    const form = new URLSearchParams(await text(request));
    const parameters = Object.fromEntries([...url.searchParams, ...form]);
    mock.requests.push({ path: url.pathname, headers: request.headers, parameters });
    if (!mock.isRefusing) respond(200, tokenResponse());
    else respond(400, { error: 'invalid_request', error_description: 'Identity not found' });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close().closeAllConnections());
  mock.origin = `${tls ? 'https' : 'http'}://127.0.0.1:${server.address().port}`;
  return mock;
}

function metadata(origin) {
  return {
    issuer: `${origin}/${TENANT}/v2.0`,
    authorization_endpoint: `${origin}/${TENANT}/oauth2/v2.0/authorize`,
    token_endpoint: `${origin}/${TENANT}/oauth2/v2.0/token`,
    jwks_uri: `${origin}/${TENANT}/discovery/v2.0/keys`,
  };
}

function tokenResponse() {
  const now = Math.floor(Date.now() / 1000);
  const [aud, exp] = ['https://storage.azure.com', now + LIFETIME_SECONDS];
  const claims = {
    aud,
    exp,
    iss: `https://sts.windows.net/${TENANT}/`,
    iat: now - 9,
    nbf: now - 9,
  };
  const parts = [{ alg: 'RS256', typ: 'JWT' }, claims, 'signature'];
  return {
    access_token: parts
      .map((one) => Buffer.from(JSON.stringify(one)).toString('base64url'))
      .join('.'),
    token_type: 'Bearer',
    resource: aud,
    expires_in: LIFETIME_SECONDS,
    expires_on: exp,
  };
}
