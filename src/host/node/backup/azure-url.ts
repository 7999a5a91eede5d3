// Parses an azblob:// backup URL. It has no secret, because logs and metrics show it.

import { isHttpUrl, parsePrefix, parseQuery } from './url-parts.js';

export interface AzureLocation {
  readonly account: string;
  /** The URL of the account's Blob service, without a trailing slash. */
  readonly endpoint: string;
  readonly container: string;
  /** Empty, or ends with a slash. */
  readonly prefix: string;
}

const ACCOUNT = /^[a-z\d]{3,24}$/;
const CONTAINER = /^(?=.{3,63}$)[a-z\d]+(-[a-z\d]+)*$/;
const FORM = 'azblob://container/prefix?account=NAME';

export function parseAzureUrl(url: URL, env: NodeJS.ProcessEnv): AzureLocation {
  if (url.password !== '' || url.searchParams.has('sig')) {
    throw new Error('pass credentials in AZURE_STORAGE_KEY or AZURE_STORAGE_SAS_TOKEN');
  }
  if (url.username !== '' || !CONTAINER.test(url.host)) {
    throw new Error(
      `expected ${FORM}, where the container has 3 to 63 lowercase letters, digits and single hyphens`,
    );
  }
  // Taken as part of the prefix, this typing error could select the account of the environment.
  if (/&(account|endpoint)=/.test(url.pathname)) {
    throw new Error('start the parameters with ?, or write & in a prefix as %26');
  }
  const query = parseQuery(url, ['account', 'endpoint']);
  const account = query.account ?? env.AZURE_STORAGE_ACCOUNT ?? '';
  if (!ACCOUNT.test(account)) {
    throw new Error(
      `name the storage account as in ${FORM}, or in AZURE_STORAGE_ACCOUNT, with 3 to 24 lowercase letters and digits`,
    );
  }
  const { endpoint = `https://${account}.blob.core.windows.net` } = query;
  if (!isHttpUrl(endpoint) || /[@#]/.test(endpoint)) {
    throw new Error('"endpoint" must be the URL of the Blob service, as in https://host:port');
  }
  const prefix = parsePrefix(url);
  // A blob would be stored under another name than the one that is listed.
  if (/\\|\.\//.test(prefix)) {
    throw new Error('in Azure, a prefix can have no backslash, and no folder that ends with a dot');
  }
  return { account, endpoint: endpoint.replace(/\/+$/, ''), container: url.host, prefix };
}
