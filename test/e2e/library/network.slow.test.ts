// The library's contract, on the network client.

import { testContract } from './contract.js';

testContract('network');
