// The --cors of `npm start` and `npm run cluster`. They run beside a browser and without
// authentication, so the server's default would let any web page read and write their keys.

const LOOPBACK_ORIGINS = ['http', 'https'].flatMap((scheme) =>
  ['localhost', '127.0.0.1', '[::1]'].map((host) => `${scheme}://${host}:*`),
);

/** Adds the flag, unless the user has set it, uses a configuration file or runs a subcommand. */
export function withLocalOrigins(args) {
  if (process.env.ETCD_CORS || process.env.ETCD_CONFIG_FILE) return args;
  if (args.some((arg) => /^--?(cors|config-file)(=|$)/.test(arg))) return args;
  if (args[0]?.startsWith('-') === false) return args;
  return [`--cors=${LOOPBACK_ORIGINS.join()}`, ...args];
}
