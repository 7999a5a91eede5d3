// Configures the Azure SDK from a backup URL and the environment.
//
// The environment selects exactly one kind of credential. There is no chain that tries others, so only
// an operator who has chosen a managed identity causes requests to the instance metadata service.

import { ManagedIdentityCredential, WorkloadIdentityCredential } from '@azure/identity';
import { ContainerClient, StorageSharedKeyCredential } from '@azure/storage-blob';
import type { Scheme } from '../http/proxy-settings.js';
import { wallMs } from '../real-timers.js';
import { TokenCache } from './azure-token-cache.js';
import { transportOver } from './azure-transport.js';
import type { AzureLocation } from './azure-url.js';
import { type AgentLike, directAgent, proxyAgent } from './proxy-agent.js';

/** As for S3: short, because the member repeats what has failed. */
const RETRIES = { maxTries: 3, retryDelayInMs: 200 };

export class AzureClient {
  readonly container: ContainerClient;
  private readonly env: NodeJS.ProcessEnv;
  private readonly agents: AgentLike[] = [];

  constructor({ account, endpoint, container }: AzureLocation, env: NodeJS.ProcessEnv) {
    this.env = env;
    const url = `${endpoint}/${container}`;
    const agent = this.agentFor(/^https:/.test(endpoint) ? 'https' : 'http');
    const options = { ...transportOver(agent), retryOptions: RETRIES };
    // A secret that comes from a file often ends with a newline.
    const key = env.AZURE_STORAGE_KEY?.trim();
    const sas = env.AZURE_STORAGE_SAS_TOKEN?.trim().replace(/^\?/, '');
    if (key) {
      const credential = new StorageSharedKeyCredential(account, key);
      this.container = new ContainerClient(url, credential, options);
    } else if (sas) this.container = new ContainerClient(`${url}?${sas}`, undefined, options);
    else
      this.container = new ContainerClient(url, new TokenCache(this.identity(), wallMs), options);
  }

  close(): void {
    for (const agent of this.agents) agent.destroy();
  }

  private identity(): ManagedIdentityCredential | WorkloadIdentityCredential {
    const { env } = this;
    if (env.AZURE_TOKEN_CREDENTIALS?.trim().toLowerCase() === 'managedidentitycredential') {
      // The endpoint is local to the machine, so no proxy can reach it.
      const transport = transportOver(this.owned(directAgent('http')));
      const clientId = env.AZURE_CLIENT_ID;
      return new ManagedIdentityCredential({ ...transport, ...(clientId && { clientId }) });
    }
    if (!env.AZURE_FEDERATED_TOKEN_FILE) {
      throw new Error(
        'no Azure credentials; set AZURE_STORAGE_KEY, AZURE_STORAGE_SAS_TOKEN, AZURE_FEDERATED_TOKEN_FILE or AZURE_TOKEN_CREDENTIALS=ManagedIdentityCredential',
      );
    }
    // Instance discovery would contact the public cloud, whatever AZURE_AUTHORITY_HOST says.
    const transport = transportOver(this.agentFor('https'));
    return new WorkloadIdentityCredential({ ...transport, disableInstanceDiscovery: true });
  }

  private agentFor(scheme: Scheme): AgentLike {
    return this.owned(proxyAgent(scheme, this.env) ?? directAgent(scheme));
  }

  private owned(agent: AgentLike): AgentLike {
    this.agents.push(agent);
    return agent;
  }
}
