// The format `table`: members and endpoints in boxes.

import { printTable } from '../command/box-table.js';
import type { Printer } from './results.js';
import {
  HASH_COLUMNS,
  HEALTH_COLUMNS,
  hashRows,
  healthRows,
  MEMBER_COLUMNS,
  memberRows,
  STATUS_COLUMNS,
  statusRows,
} from './table-rows.js';
import { tenantTables } from './tenants.js';

export const tablePrinter: Printer = {
  ...tenantTables,
  memberList: ({ response }, { out }) =>
    printTable(MEMBER_COLUMNS, memberRows(response.members), out),
  endpointHealth: (endpoints, { out }) => printTable(HEALTH_COLUMNS, healthRows(endpoints), out),
  endpointStatus: (endpoints, { out }) => printTable(STATUS_COLUMNS, statusRows(endpoints), out),
  endpointHashKv: (endpoints, { out }) => printTable(HASH_COLUMNS, hashRows(endpoints), out),
};
