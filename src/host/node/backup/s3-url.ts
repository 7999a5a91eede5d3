// Parses an s3:// backup URL. Errors quote no parameter value, because it may be a secret.

import { isHttpUrl, parsePrefix, parseQuery, type Query } from './url-parts.js';

export interface S3Location {
  readonly bucket: string;
  /** Empty, or ends with a slash. */
  readonly prefix: string;
  readonly endpoint: string | undefined;
  readonly region: string | undefined;
  readonly addressing: 'path' | 'virtual' | undefined;
  readonly encryption: S3Encryption;
}

/** Fields of PutObject and CreateMultipartUpload. Without them, the bucket's default applies. */
export interface S3Encryption {
  readonly ServerSideEncryption: 'AES256' | 'aws:kms' | undefined;
  readonly SSEKMSKeyId: string | undefined;
  readonly BucketKeyEnabled: boolean | undefined;
}

const PARAMETERS = ['endpoint', 'region', 'addressing', 'sse', 'sse-kms-key-id', 'sse-bucket-key'];
/** The suffixes by which the AWS SDK recognizes a directory bucket and its access points. */
const DIRECTORY_BUCKET = /--xa?-s3$/;

export function parseS3Url(url: URL): S3Location {
  if (url.username !== '' || url.password !== '') {
    throw new Error('pass credentials in AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY');
  }
  // Taken as part of the prefix, this typing error would silently disable encryption.
  if (/&(addressing|sse[a-z-]*)=/.test(url.host + url.pathname)) {
    throw new Error('start the parameters with ?, or write & in a prefix as %26');
  }
  const query = parseQuery(url, PARAMETERS);
  const { endpoint, region } = query;
  if (url.port !== '' || (endpoint !== undefined && !isHttpUrl(endpoint))) {
    throw new Error('name the server as in s3://bucket/prefix?endpoint=https://host:port');
  }
  if (DIRECTORY_BUCKET.test(url.hostname)) {
    throw new Error(
      `${url.hostname} is a directory bucket, which does not list objects in name order; use a general purpose bucket`,
    );
  }
  return {
    bucket: url.hostname,
    prefix: parsePrefix(url),
    endpoint,
    region,
    addressing: parseChoice(query, 'addressing', ['path', 'virtual']),
    encryption: parseEncryption(query),
  };
}

function parseEncryption(query: Query): S3Encryption {
  const algorithm = parseChoice(query, 'sse', ['AES256', 'aws:kms']);
  const bucketKey = parseChoice(query, 'sse-bucket-key', ['true', 'false']);
  for (const name of ['sse-kms-key-id', 'sse-bucket-key']) {
    if (name in query && algorithm !== 'aws:kms') throw new Error(`"${name}" requires sse=aws:kms`);
  }
  const keyId = query['sse-kms-key-id'];
  if (keyId !== undefined && !/^[!-~]+$/.test(keyId)) {
    throw new Error('"sse-kms-key-id" must be the ID, ARN or alias of a KMS key');
  }
  return {
    ServerSideEncryption: algorithm,
    SSEKMSKeyId: keyId,
    BucketKeyEnabled: bucketKey === undefined ? undefined : bucketKey === 'true',
  };
}

function parseChoice<const Choice extends string>(
  query: Query,
  name: string,
  choices: readonly Choice[],
): Choice | undefined {
  const choice = choices.find((each) => each === query[name]);
  if (choice === undefined && name in query) {
    throw new Error(`"${name}" must be ${choices.join(' or ')}`);
  }
  return choice;
}
