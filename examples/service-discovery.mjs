// An HTTP server that registers itself, and calls the other instances as they come and go.
// Start it in several terminals: node examples/service-discovery.mjs NAME
import { once } from 'node:events';
import { createServer } from 'node:http';
import { Client } from 'etcd-ts';

const name = process.argv[2] ?? `instance-${process.pid}`;
const interrupted = once(process, 'SIGINT');
const server = createServer((_request, response) => response.end(`hello from ${name}`));
await once(server.listen(0, '127.0.0.1'), 'listening');

const client = new Client({ endpoints: process.env.ETCD_ENDPOINTS });
const service = client.service('services/greeter');
const instances = await service.discover();
instances.onChange(async (endpoints) => {
  console.log(
    `instances: ${endpoints
      .map(({ metadata }) => metadata?.name)
      .sort()
      .join(', ')}`,
  );
  for (const { address } of endpoints) {
    try {
      console.log(await (await fetch(`http://${address}`)).text());
    } catch {
      // A crashed instance stays listed until its lease expires.
      console.log(`${address} is unreachable`);
    }
  }
});
const registration = await service.register(`127.0.0.1:${server.address().port}`, {
  metadata: { name },
  ttlSeconds: 10,
});

await interrupted;
instances.close();
await registration.close();
client.close();
server.close();
