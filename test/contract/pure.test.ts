// Runs the contracts of chance, hashes and compression against every implementation of the ports.

import { nodeCompression } from '../../src/host/node/node-compression.js';
import { createNodeCrypto } from '../../src/host/node/node-crypto.js';
import { createNodeRandom } from '../../src/host/node/node-random.js';
import { createPrng } from '../../src/host/prng.js';
import { compressionContract, cryptoContract, randomContract } from './pure.js';

randomContract('Node', createNodeRandom);
randomContract('seeded', () => createPrng(7));
cryptoContract('Node', () => createNodeCrypto());
cryptoContract('seeded', () => {
  const prng = createPrng(7);
  return createNodeCrypto((target) => prng.fill(target));
});
compressionContract('Node', () => nodeCompression);
