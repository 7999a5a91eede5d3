// Configures the Azure SDK from a backup URL and the environment.
//
// The environment selects exactly one kind of credential. There is no chain that tries others, so only
// an operator who has chosen a managed identity causes requests to the instance metadata service.

import { type PipelinePolicy, RestError } from '@azure/core-rest-pipeline';
import { ManagedIdentityCredential, WorkloadIdentityCredential } from '@azure/identity';
import { ContainerClient, StorageSharedKeyCredential } from '@azure/storage-blob';
import type { Scheme } from '../http/proxy-settings.js';
import { wallMs } from '../real-timers.js';
import { simplified } from './azure-listing.js';
import type { AzureSecret } from './azure-secret.js';
import { TokenCache } from './azure-token-cache.js';
import { transportOver } from './azure-transport.js';
import type { AzureLocation } from './azure-url.js';
import { type AgentLike, directAgent, proxyAgent } from './proxy-agent.js';
import { NOT_A_LISTING } from './store-driver.js';

/** As for S3: short, because the member repeats what has failed. */
const RETRIES = { maxTries: 3, retryDelayInMs: 200 };

/** Runs for each attempt, and checks and simplifies what the SDK then parses. */
const WHOLE_RESPONSES: PipelinePolicy = {
  name: 'whole-responses',
  async sendRequest(request, next) {
    const response = await next(request).catch((error: RestError) => {
      // Nothing is parsed below this policy, so the SDK has failed to read the body.
      throw error.code === RestError.PARSE_ERROR ? brokenOff() : error;
    });
    const isListing = new URL(request.url).searchParams.get('comp') === 'list';
    if (!isListing || response.status !== 200) return response;
    if (!response.bodyAsText?.includes('<EnumerationResults')) throw new Error(NOT_A_LISTING);
    if (!response.bodyAsText.includes('</EnumerationResults>')) throw brokenOff();
    response.bodyAsText = simplified(response.bodyAsText);
    return response;
  },
};

/** The SDK repeats a request that fails with this code. */
function brokenOff(): RestError {
  return new RestError('the response broke off', { code: 'ECONNRESET' });
}

/** The SDK shows its pipeline only to subclasses. */
class LeanContainerClient extends ContainerClient {
  checkResponses(): void {
    this.storageClientContext.pipeline.addPolicy(WHOLE_RESPONSES, { afterPhase: 'Retry' });
  }
}

export class AzureClient {
  readonly container: LeanContainerClient;
  private readonly env: NodeJS.ProcessEnv;
  private readonly agents: AgentLike[] = [];

  constructor(
    { account, endpoint, container }: AzureLocation,
    secret: AzureSecret | undefined,
    env: NodeJS.ProcessEnv,
  ) {
    if (secret?.kind === 'invalid') throw new Error(secret.message);
    this.env = env;
    const url = `${endpoint}/${container}`;
    const agent = this.agentFor(/^https:/.test(endpoint) ? 'https' : 'http');
    const options = { ...transportOver(agent), retryOptions: RETRIES };
    if (secret?.kind === 'key') {
      const credential = new StorageSharedKeyCredential(account, secret.key);
      this.container = new LeanContainerClient(url, credential, options);
    } else if (secret?.kind === 'sas')
      this.container = new LeanContainerClient(`${url}?${secret.query}`, undefined, options);
    else
      this.container = new LeanContainerClient(
        url,
        new TokenCache(this.identity(), wallMs),
        options,
      );
    this.container.checkResponses();
  }

  close(): void {
    for (const agent of this.agents) agent.destroy();
  }

  private identity(): ManagedIdentityCredential | WorkloadIdentityCredential {
    const { env } = this;
    const chosen = env.AZURE_TOKEN_CREDENTIALS?.trim().toLowerCase();
    // With these, the SDK's managed identity acts as a workload identity, but without our transport.
    const isWorkload = env.AZURE_FEDERATED_TOKEN_FILE && env.AZURE_TENANT_ID && env.AZURE_CLIENT_ID;
    if (chosen === 'managedidentitycredential' && !isWorkload) {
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
