// Configures the Azure SDK from a backup URL and the environment.
//
// The environment selects exactly one kind of credential. There is no chain that tries others, so only
// an operator who has chosen a managed identity causes requests to the instance metadata service.

import type { PipelinePolicy } from '@azure/core-rest-pipeline';
import { ManagedIdentityCredential, WorkloadIdentityCredential } from '@azure/identity';
import { ContainerClient, StorageSharedKeyCredential } from '@azure/storage-blob';
import type { Scheme } from '../http/proxy-settings.js';
import { wallMs } from '../real-timers.js';
import { simplified } from './azure-listing.js';
import { TokenCache } from './azure-token-cache.js';
import { transportOver } from './azure-transport.js';
import type { AzureLocation } from './azure-url.js';
import { type AgentLike, directAgent, proxyAgent } from './proxy-agent.js';
import { NOT_A_LISTING } from './store-driver.js';

/** As for S3: short, because the member repeats what has failed. */
const RETRIES = { maxTries: 3, retryDelayInMs: 200 };

/** The SDK shows its pipeline only to subclasses. */
class LeanContainerClient extends ContainerClient {
  simplifyListings(): void {
    const policy: PipelinePolicy = {
      name: 'simplify-listings',
      async sendRequest(request, next) {
        const response = await next(request);
        const isListing = new URL(request.url).searchParams.get('comp') === 'list';
        if (!isListing || response.status !== 200) return response;
        if (!response.bodyAsText?.includes('<EnumerationResults')) throw new Error(NOT_A_LISTING);
        response.bodyAsText = simplified(response.bodyAsText);
        return response;
      },
    };
    this.storageClientContext.pipeline.addPolicy(policy, { afterPhase: 'Deserialize' });
  }
}

export class AzureClient {
  readonly container: LeanContainerClient;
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
      this.container = new LeanContainerClient(url, credential, options);
    } else if (sas) this.container = new LeanContainerClient(`${url}?${sas}`, undefined, options);
    else
      this.container = new LeanContainerClient(
        url,
        new TokenCache(this.identity(), wallMs),
        options,
      );
    this.container.simplifyListings();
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
