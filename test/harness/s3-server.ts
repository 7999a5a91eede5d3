// A local MinIO server with one bucket. Sets the AWS variables for this process and its
// children, so that the SDK uses explicit keys and looks nothing up.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { freePort } from './free-port.js';
import { findCondaProgram } from './conda-programs.js';
import { until } from './eventually.js';

export interface S3Server {
  readonly port: number;
  stop(): Promise<unknown>;
}

export const KMS_KEY_ID = 'backup-key';
export const MINIO = findCondaProgram('minio', 'minio-server=2025.01.20.14.49.07');

export async function startS3(
  folder: string,
  { host = '127.0.0.1', bucket = 'bucket' } = {},
): Promise<S3Server> {
  const port = await freePort();
  const endpoint = `http://${host}:${port}`;
  for (const name of Object.keys(process.env))
    if (/^AWS_|^(https?|no)_proxy$/i.test(name)) delete process.env[name];
  Object.assign(process.env, {
    AWS_ACCESS_KEY_ID: 'test-user',
    AWS_SECRET_ACCESS_KEY: 'test-password',
    AWS_ENDPOINT_URL: endpoint,
    AWS_EC2_METADATA_DISABLED: 'true',
    AWS_CONFIG_FILE: join(folder, 'none'),
    AWS_SHARED_CREDENTIALS_FILE: join(folder, 'none'),
  });
  mkdirSync(join(folder, 's3', bucket), { recursive: true });
  const env = {
    HOME: folder,
    MINIO_ROOT_USER: 'test-user',
    MINIO_ROOT_PASSWORD: 'test-password',
    MINIO_UPDATE: 'off',
    MINIO_BROWSER: 'off',
    // Enables virtual-host addressing, as bucket.localhost.
    MINIO_DOMAIN: 'localhost',
    MINIO_KMS_SECRET_KEY: `${KMS_KEY_ID}:${Buffer.alloc(32, 1).toString('base64')}`,
  };
  const args = ['server', '--quiet', '--address', `${host}:${port}`, join(folder, 's3')];
  const child = spawn(MINIO ?? 'minio', args, { env, stdio: 'ignore' });
  const exit = once(child, 'exit');
  const stop = (): Promise<unknown> => {
    child.kill('SIGKILL');
    return exit;
  };
  try {
    await until(() =>
      fetch(`${endpoint}/minio/health/cluster`).then(
        ({ ok }) => ok,
        () => false,
      ),
    );
  } catch (error) {
    await stop();
    throw error;
  }
  return { port, stop };
}
