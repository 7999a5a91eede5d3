// The image's health check. It asks the server over the socket of src/cli/command/health-socket.ts,
// so it needs neither the server's addresses nor a client certificate.
const { readFileSync, readlinkSync } = require('node:fs');
const { connect } = require('node:net');

// A container that runs etcdctl or etcdutl has no server to check.
if (/^etcd[cu]tl$/m.test(readFileSync('/proc/1/comm', 'latin1'))) process.exit(0);

process.exitCode = 1;
connect(`\0etcd-ts-health-${readlinkSync('/proc/self/ns/mnt')}`)
  .on('data', () => process.exit(0))
  .on('error', ({ code }) => console.log(`etcd is not serving clients (${code}); see its log`));
