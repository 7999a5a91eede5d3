// The methods of the `etcdts.v1` services. Go etcd responds to them with Unimplemented.

import {
  decodeIncrementResponse,
  encodeIncrementRequest,
  newIncrementRequest,
  decodeTenantResponse,
  decodeTenantListResponse,
  newTenantRequest,
  encodeTenantRequest,
  newTenantLimitsRequest,
  encodeTenantLimitsRequest,
  newTenantListRequest,
  encodeTenantListRequest,
  newTenantUserRequest,
  encodeTenantUserRequest,
  newSaslMechanismsRequest,
  encodeSaslMechanismsRequest,
  decodeSaslMechanismsResponse,
  newSaslStepRequest,
  encodeSaslStepRequest,
  decodeSaslStepResponse,
  newKeyUsageRequest,
  encodeKeyUsageRequest,
  decodeKeyUsageResponse,
} from '../../wire/gen/etcdts.js';
import { ONCE, READ, SLOW, SLOW_READ, unary } from './method.js';

export const counterMethods = {
  increment: unary(
    '/etcdts.v1.Counter/Increment',
    newIncrementRequest,
    encodeIncrementRequest,
    decodeIncrementResponse,
    ONCE,
  ),
};

export const tenantMethods = {
  tenantAdd: /* @__PURE__ */ unary(
    '/etcdts.v1.Tenant/TenantAdd',
    newTenantLimitsRequest,
    encodeTenantLimitsRequest,
    decodeTenantResponse,
    ONCE,
  ),
  tenantUpdate: /* @__PURE__ */ unary(
    '/etcdts.v1.Tenant/TenantUpdate',
    newTenantLimitsRequest,
    encodeTenantLimitsRequest,
    decodeTenantResponse,
    ONCE,
  ),
  tenantGet: /* @__PURE__ */ unary(
    '/etcdts.v1.Tenant/TenantGet',
    newTenantRequest,
    encodeTenantRequest,
    decodeTenantResponse,
    READ,
  ),
  tenantList: /* @__PURE__ */ unary(
    '/etcdts.v1.Tenant/TenantList',
    newTenantListRequest,
    encodeTenantListRequest,
    decodeTenantListResponse,
    READ,
  ),
  tenantDelete: /* @__PURE__ */ unary(
    '/etcdts.v1.Tenant/TenantDelete',
    newTenantRequest,
    encodeTenantRequest,
    decodeTenantResponse,
    SLOW,
  ),
  tenantAddUser: /* @__PURE__ */ unary(
    '/etcdts.v1.Tenant/TenantAddUser',
    newTenantUserRequest,
    encodeTenantUserRequest,
    decodeTenantResponse,
    ONCE,
  ),
  tenantRemoveUser: /* @__PURE__ */ unary(
    '/etcdts.v1.Tenant/TenantRemoveUser',
    newTenantUserRequest,
    encodeTenantUserRequest,
    decodeTenantResponse,
    ONCE,
  ),
};

export const saslMethods = {
  mechanisms: /* @__PURE__ */ unary(
    '/etcdts.v1.Sasl/Mechanisms',
    newSaslMechanismsRequest,
    encodeSaslMechanismsRequest,
    decodeSaslMechanismsResponse,
    READ,
  ),
  step: /* @__PURE__ */ unary(
    '/etcdts.v1.Sasl/Step',
    newSaslStepRequest,
    encodeSaslStepRequest,
    decodeSaslStepResponse,
    ONCE,
  ),
};

export const usageMethods = {
  keyUsage: /* @__PURE__ */ unary(
    '/etcdts.v1.Usage/KeyUsage',
    newKeyUsageRequest,
    encodeKeyUsageRequest,
    decodeKeyUsageResponse,
    SLOW_READ,
  ),
};
