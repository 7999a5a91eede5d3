// The rows of `topic`.

import { flag } from '../../../command/flag-row.js';
import type { CommandRow } from '../command-row.js';

export const TOPIC: CommandRow = {
  name: 'topic',
  isExtension: true,
  summary: 'Publish and subscribe. Use `etcdctl topic --help` to see subcommands',
  description: 'Publish and subscribe',
  commands: [
    {
      name: 'publish',
      operands: '<topic> [message]',
      summary: 'Publishes the argument or standard input, and prints its sequence number',
      examples: '  etcdctl topic publish orders "order 17"',
      load: async () => (await import('./topic.js')).publish,
    },
    {
      name: 'subscribe',
      operands: '<topic>',
      operandCount: 1,
      summary: 'Prints messages in order, one per line',
      examples: '  etcdctl topic subscribe orders --name billing --from oldest',
      flags: [
        flag(
          'name',
          'string',
          'Store the position under this name, and resume from it; the output must be a file or a terminal',
        ),
        flag(
          'from',
          'string',
          'Without a stored position, start at next, oldest or a sequence number',
          {
            standard: 'next',
          },
        ),
        flag('count', 'uint', 'Exit after this many messages'),
      ],
      load: async () => (await import('./topic.js')).subscribe,
    },
    {
      name: 'unsubscribe',
      operands: '<topic> <subscriber name>',
      operandCount: 2,
      summary: 'Deletes the stored position of a named subscriber',
      examples: '  etcdctl topic unsubscribe orders billing',
      load: async () => (await import('./topic.js')).unsubscribe,
    },
    {
      name: 'retain',
      operands: '<topic> <count>',
      operandCount: 2,
      summary: 'Sets how many messages a topic keeps, and deletes older ones',
      examples: '  etcdctl topic retain orders 50000',
      load: async () => (await import('./topic.js')).retain,
    },
    {
      name: 'info',
      operands: '<topic>',
      operandCount: 1,
      summary: 'Shows the stored messages, the retention and the named subscribers',
      examples: '  etcdctl topic info orders',
      load: async () => (await import('./topic.js')).info,
    },
  ],
};
