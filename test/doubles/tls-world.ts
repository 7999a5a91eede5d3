// TLS credentials with files in memory and virtual time.

import assert from 'node:assert/strict';
import {
  caPem,
  clientKeyPem,
  clientPem,
  serverKeyPem,
  serverPem,
} from '../harness/certificates.js';
import { revocationListPem } from './revoked-certificate.js';
import { fromLatin1, latin1 } from '../../src/base/bytes.js';
import { loggerTo } from '../../src/base/log.js';
import { decodePem } from '../../src/base/pem.js';
import { createBorder } from '../../src/host/node/border.js';
import { MemoryDisk } from '../../src/host/memory/memory-disk.js';
import { MemoryNetwork } from './memory-network.js';
import { createNodeCrypto } from '../../src/host/node/node-crypto.js';
import { createNodeNetwork } from '../../src/host/node/node-network.js';
import { VirtualTime } from './virtual-time.js';
import { TlsCredentials, type TlsFileOptions } from '../../src/rpc/tls/tls-credentials.js';
import { readSmallFile } from '../../src/storage/small-file.js';

const NOTHING: TlsFileOptions = {
  certPath: '',
  keyPath: '',
  clientCertPath: '',
  clientKeyPath: '',
  trustedCaPath: '',
  requiresClientCertificate: false,
  crlPath: '',
  allowedCommonNames: [],
  allowedHostnames: [],
  selfSigned: undefined,
  minVersion: 'TLSv1.2',
  maxVersion: undefined,
  cipherSuites: [],
};
export const SERVER = { certPath: '/server.pem', keyPath: '/server.key' };

export class World {
  readonly time = new VirtualTime();
  readonly disk = new MemoryDisk(this.time);
  readonly names = new MemoryNetwork(this.time);
  /** Of the wall clock. */
  skewDays = 0;
  readonly clock = {
    monotonicUs: () => this.time.monotonicUs(),
    wallUs: () => this.time.wallUs() + this.skewDays * 86_400e6,
  };
  readonly lines: string[] = [];

  constructor() {
    this.write('/server.pem', serverPem);
    this.write('/server.key', serverKeyPem);
    this.write('/client.pem', clientPem);
    this.write('/client.key', clientKeyPem);
    this.write('/ca.pem', caPem);
    this.write('/crl.pem', revocationListPem);
    this.write('/crl.der', latin1(decodePem(revocationListPem)[0]?.bytes ?? new Uint8Array(0)));
    this.write('/nothing', 'nothing');
    this.write('/broken.pem', caPem.replace('MII', 'AII'));
    this.disk.makeDirectory('/folder');
  }

  write(path: string, text: string): void {
    const file = this.disk.open(path, { mode: 'create' });
    file.truncateNow(0);
    file.writeNow(fromLatin1(text), 0);
    file.close();
  }

  read(path: string): string {
    return readSmallFile(this.disk, path);
  }

  credentials(options: Partial<TlsFileOptions>): TlsCredentials {
    const openssl = createNodeNetwork(createBorder((error) => assert.fail(String(error))));
    const network = {
      listen: () => assert.fail(),
      connect: () => assert.fail(),
      resolve: this.names.resolve.bind(this.names),
      tlsComplaint: openssl.tlsComplaint.bind(openssl),
    };
    const host = {
      clock: this.clock,
      timers: this.time,
      disk: this.disk,
      network,
      crypto: createNodeCrypto(),
    };
    const log = loggerTo((level, message, fields) => {
      this.lines.push(`${level} ${message} ${JSON.stringify(fields)}`);
    });
    return new TlsCredentials({ host, log }, { ...NOTHING, ...options });
  }
}
