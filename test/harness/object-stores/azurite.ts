// Azurite, Microsoft's emulator of Blob Storage, with one account and one container.
//
// It is installed once under interop/bin. As a development dependency it would add 370 packages to
// every checkout, and require Node.js 22.

import { spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import http from 'node:http';
import https from 'node:https';
import { join } from 'node:path';
import { ContainerClient, StorageSharedKeyCredential } from '@azure/storage-blob';
import type { KeptPair } from '../authority.js';
import { freePort } from '../free-port.js';
import { installedFolder } from '../oracles.js';
import { type StartedServer, whenReady } from './server-process.js';

export const AZURE_ACCOUNT = 'account';
export const AZURE_KEY = Buffer.alloc(64, 'test-key').toString('base64');

export interface Azurite extends StartedServer {
  readonly endpoint: string;
  /** The parameters of a backup URL. */
  readonly query: string;
  readonly container: ContainerClient;
}

/** The path of its program, or undefined if it cannot be installed. */
export function findAzurite(): string | undefined {
  const folder = installedFolder('azurite');
  return folder && join(folder, 'node_modules/azurite/dist/src/blob/main.js');
}

/** With `tls`, it also accepts Entra tokens, whose claims it checks but not their signature. */
export async function startAzurite(
  program: string,
  folder: string,
  tls?: KeptPair & { readonly ca: string },
): Promise<Azurite> {
  const port = await freePort();
  const args = ['--blobHost', '127.0.0.1', '--blobPort', `${port}`, '--disableTelemetry'];
  args.push('--inMemoryPersistence', '--silent', '--disableProductStyleUrl');
  if (tls !== undefined) args.push('--oauth', 'basic', '--cert', tls.cert, '--key', tls.key);
  const env = { AZURITE_ACCOUNTS: `${AZURE_ACCOUNT}:${AZURE_KEY}` };
  const child = spawn(process.execPath, [program, ...args], { cwd: folder, env, stdio: 'ignore' });
  const endpoint = `${tls ? 'https' : 'http'}://127.0.0.1:${port}/${AZURE_ACCOUNT}`;
  const container = new ContainerClient(
    `${endpoint}/backups`,
    new StorageSharedKeyCredential(AZURE_ACCOUNT, AZURE_KEY),
    {
      retryOptions: { maxTries: 1 },
      // Unlike the SDK's own agent, this one ignores the machine's proxy.
      agent: tls ? new https.Agent({ ca: readFileSync(tls.ca) }) : new http.Agent(),
    },
  );
  const server = await whenReady(child, port, async () => Boolean(await container.create()));
  return {
    ...server,
    endpoint,
    query: `?account=${AZURE_ACCOUNT}&endpoint=${endpoint}`,
    container,
  };
}

/** Leaves this process and its children with only these Azure variables, and without a proxy. */
export function useAzureVariables(variables: Record<string, string>): void {
  for (const name of Object.keys(process.env)) {
    if (/^(AZURE|IDENTITY|IMDS|MSI)_|^(https?|no|all)_proxy$/i.test(name)) delete process.env[name];
  }
  Object.assign(process.env, variables);
}
