// Configures the AWS SDK from a backup URL, the environment and the shared AWS configuration files.

import { S3Client } from '@aws-sdk/client-s3';
import { loadConfig, NODE_REGION_CONFIG_FILE_OPTIONS } from '@smithy/core/config';
import { socketLookup } from '../dns/host-lookup.js';
import { CONNECT_TIMEOUT_MS, IDLE_TIMEOUT_MS, proxyAgent } from './proxy-agent.js';
import type { S3Location } from './s3-url.js';

export function createS3Client(location: S3Location): S3Client {
  const { env } = process;
  const endpoint = location.endpoint || env.AWS_ENDPOINT_URL_S3 || env.AWS_ENDPOINT_URL;
  const addressing = location.addressing ?? (endpoint ? 'path' : 'virtual');
  const httpAgent = proxyAgent('http', env);
  const httpsAgent = proxyAgent('https', env);
  // The warning is about future SDK releases, and would break the JSON log.
  env.AWS_SDK_JS_NODE_VERSION_SUPPORT_WARNING_DISABLED ??= 'true';
  return new S3Client({
    ...(endpoint && { endpoint }),
    forcePathStyle: addressing === 'path',
    region: location.region || configuredRegion(),
    followRegionRedirects: true,
    // Uploads carry Content-MD5 instead: many S3-compatible servers reject the SDK's checksums.
    requestChecksumCalculation: 'WHEN_REQUIRED',
    responseChecksumValidation: 'WHEN_REQUIRED',
    // With this header, the SDK opens a connection for each part, without our name lookup, and
    // Node.js serializes the request before the proxy agent has rewritten it.
    expectContinueHeader: false,
    requestHandler: {
      connectionTimeout: CONNECT_TIMEOUT_MS,
      socketTimeout: IDLE_TIMEOUT_MS,
      httpAgent: httpAgent ?? { lookup: socketLookup() },
      httpsAgent: httpsAgent ?? { lookup: socketLookup() },
    },
  });
}

/** The SDK's own provider ignores AWS_DEFAULT_REGION, and falls back to the instance metadata. */
function configuredRegion(): () => Promise<string> {
  return loadConfig(
    {
      environmentVariableSelector: (env) => env.AWS_REGION || env.AWS_DEFAULT_REGION || undefined,
      configFileSelector: (profile) => profile.region,
      default: 'us-east-1',
    },
    NODE_REGION_CONFIG_FILE_OPTIONS,
  );
}
