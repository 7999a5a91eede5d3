// The library's contract, on the in-process client.

import { testContract } from './contract.js';

testContract('in-process');
