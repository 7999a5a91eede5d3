// A program that serves its name over HTTP and gRPC, and registers both addresses. It prints a line
// once it is registered. Arguments: the etcd endpoint, the name, and optionally the gRPC port.

import { once } from 'node:events';
import { createServer } from 'node:http';
import { promisify } from 'node:util';
import grpc from '@grpc/grpc-js';
import { Client } from '../../../../src/client/client.js';

const [endpoints, name, wantedPort = '0'] = process.argv.slice(2);
const http = createServer((_request, response) => response.end(name));
await once(http.listen(0, '127.0.0.1'), 'listening');

const server = new grpc.Server();
const respond = (_call, done) => done(null, name);
server.register('/test.Backend/Name', respond, Buffer.from, String, 'unary');
const port = await promisify(server.bindAsync.bind(server))(
  `127.0.0.1:${wantedPort}`,
  grpc.ServerCredentials.createInsecure(),
);

// The entries of a killed or frozen backend stay for the whole test.
const options = { ttlSeconds: 3600, timeoutMs: 60_000 };
const scope = new Client({ endpoints }).within('team/');
await scope.service('http').register(`127.0.0.1:${http.address().port}`, options);
await scope.service('grpc').register(`127.0.0.1:${port}`, options);
console.log(port);
