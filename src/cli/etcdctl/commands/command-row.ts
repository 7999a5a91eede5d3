// Rows of etcdctl: their commands get an invocation.

import type { CommandRow as Row } from '../../command/command-row.js';
import type { Invocation } from '../invocation.js';

export type CommandRow = Row<Invocation>;
