// One valid object of each kind that kube-apiserver stores, with values that a decoder could confuse.

import { readFileSync } from 'node:fs';
import type { Authority } from '../../harness/authority.js';

const base64 = (bytes) => Buffer.from(bytes).toString('base64');
const STRINGS = [
  ...['0X1F', '0O7', '0B1', '9E_1', '-_1', '0b-1', '1e3', '.5', '+.INF', '010', '1:30', '2026-1-2'],
  ...[
    '',
    'y',
    'No',
    '~',
    '<<',
    '=',
    '- a',
    '--a',
    '?a',
    'a: b',
    '"a"',
    '\'a"',
    '\b\x01',
    '\u2028é😀',
  ],
  ...['a\n', 'a\n\n', ' a\nb', 'a\n\tb\n  \nc', 'a\n \n', 'a\r\nb', 'a\n---\n# b\n...'],
];
const labels = { app: 'a' };
const selector = { matchLabels: labels };
const container = {
  name: 'a',
  image: 'a:1',
  args: STRINGS,
  resources: { limits: { cpu: '500m', memory: '1Gi' } },
  readinessProbe: { httpGet: { port: 80 } },
  securityContext: { runAsUser: 0, privileged: false },
};
const pod = { containers: [container], volumes: [{ name: 'a', emptyDir: {} }] };
const template = { metadata: { labels }, spec: pod };
const job = {
  completionMode: 'Indexed',
  completions: 2,
  backoffLimit: 0,
  template: { spec: { ...pod, restartPolicy: 'Never' } },
};
const WHOLE_SECOND = '2026-01-02T03:04:05.000000Z';
const service = { namespace: 'default', name: 'absent' };
const rules = [{ apiGroups: [''], resources: ['pods'], verbs: ['get'] }];
const binding = {
  roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: 'view' },
  subjects: [{ kind: 'User', name: 'a' }],
};
const matchConstraints = {
  resourceRules: [
    { apiGroups: ['absent.test'], apiVersions: ['*'], operations: ['CREATE'], resources: ['*'] },
  ],
};
const opaque = { driver: 'a.test', parameters: { a: [1, '0X1F', null] } };
const claim = {
  devices: { requests: [{ name: 'a', exactly: { deviceClassName: 'a' } }], config: [{ opaque }] },
};
const openAPIV3Schema = { type: 'object', 'x-kubernetes-preserve-unknown-fields': true };
const deep = (depth) => (depth === 0 ? { ['k'.repeat(2000)]: STRINGS } : { a: [deep(depth - 1)] });

/** An object is named `a` unless `fields` has `metadata`. */
function group(apiVersion, kinds) {
  return Object.entries(kinds).map(([kind, fields]) => ({
    ...{ apiVersion, kind, metadata: { name: 'a' } },
    ...fields,
  }));
}

function definition(kind, spec) {
  const plural = `${kind.toLowerCase()}s`;
  return group('apiextensions.k8s.io/v1', {
    CustomResourceDefinition: {
      metadata: { name: `${plural}.example.test` },
      spec: { group: 'example.test', scope: 'Namespaced', names: { kind, plural }, ...spec },
    },
  })[0];
}

const version = { name: 'v1', served: true, storage: true, schema: { openAPIV3Schema } };
/** It must exist before the objects. */
export const WIDGET_DEFINITION = definition('Widget', { versions: [version] });

export function objectsOfEveryKind(ca: Authority, certificateRequest: string) {
  const certificate = readFileSync(ca.cert, 'utf8');
  const clientConfig = { service, caBundle: base64(certificate) };
  const webhooks = [
    { name: 'a.example.test', clientConfig, sideEffects: 'None', admissionReviewVersions: ['v1'] },
  ];
  const columns = (name) => [{ name, type: 'string', jsonPath: `.spec.${name}` }];
  const shared = {
    ...version,
    subresources: { status: {} },
    additionalPrinterColumns: columns('a'),
  };
  const second = { name: 'v2', storage: false };
  return [
    ...group('v1', {
      ConfigMap: {
        data: Object.fromEntries(STRINGS.map((text, i) => [i, text])),
        binaryData: { a: base64('text') },
      },
      Endpoints: { subsets: [{ addresses: [{ ip: '10.1.0.1' }], ports: [{ port: 80 }] }] },
      Event: { involvedObject: { kind: 'Pod', namespace: 'default', name: 'a' }, count: 1 },
      LimitRange: { spec: { limits: [{ type: 'Container', max: { cpu: '2' } }] } },
      Namespace: {},
      Node: { spec: { podCIDR: '10.2.0.0/24', unschedulable: true } },
      PersistentVolume: {
        spec: {
          capacity: { storage: '1Gi' },
          accessModes: ['ReadWriteOnce'],
          hostPath: { path: '/a' },
        },
      },
      PersistentVolumeClaim: {
        spec: {
          accessModes: ['ReadWriteOnce'],
          storageClassName: '',
          resources: { requests: { storage: '1Gi' } },
        },
      },
      Pod: { spec: pod },
      PodTemplate: { template },
      ReplicationController: { spec: { replicas: 0, template } },
      ResourceQuota: { spec: { hard: { 'count/absent.test': '1' } } },
      Secret: { data: { a: base64('hunter22'), b: base64([8, 1]), c: base64([255]), d: '' } },
      Service: {
        spec: { type: 'NodePort', selector: labels, ports: [{ port: 80, targetPort: 'web' }] },
      },
      ServiceAccount: { automountServiceAccountToken: false },
    }),
    ...group('admissionregistration.k8s.io/v1', {
      MutatingWebhookConfiguration: { webhooks },
      ValidatingWebhookConfiguration: { webhooks },
      ValidatingAdmissionPolicy: {
        spec: { matchConstraints, validations: [{ expression: 'true' }] },
      },
      ValidatingAdmissionPolicyBinding: { spec: { policyName: 'a', validationActions: ['Deny'] } },
    }),
    ...group('admissionregistration.k8s.io/v1beta1', {
      MutatingAdmissionPolicy: {
        spec: {
          matchConstraints,
          reinvocationPolicy: 'Never',
          mutations: [
            {
              patchType: 'JSONPatch',
              jsonPatch: { expression: '[JSONPatch{op: "remove", path: "/a"}]' },
            },
          ],
        },
      },
      MutatingAdmissionPolicyBinding: { spec: { policyName: 'a' } },
    }),
    definition('Gadget', {
      versions: [shared, { ...shared, ...second }],
      conversion: {
        strategy: 'Webhook',
        webhook: { clientConfig, conversionReviewVersions: ['v1'] },
      },
    }),
    definition('Gizmo', {
      versions: [shared, { ...version, ...second, additionalPrinterColumns: columns('b') }],
    }),
    ...group('example.test/v1', { Widget: { spec: { number: 1.5, deep: deep(45) } } }),
    ...group('apiregistration.k8s.io/v1', {
      APIService: {
        metadata: { name: 'v1.local.test' },
        spec: { group: 'local.test', version: 'v1', groupPriorityMinimum: 1, versionPriority: 1 },
      },
    }),
    ...group('apps/v1', {
      ControllerRevision: { revision: 0, data: { spec: { template } } },
      DaemonSet: { spec: { selector, template } },
      Deployment: { spec: { replicas: 0, selector, template } },
      ReplicaSet: { spec: { selector, template } },
      StatefulSet: { spec: { selector, template } },
    }),
    ...group('autoscaling/v2', {
      HorizontalPodAutoscaler: {
        spec: {
          maxReplicas: 2,
          scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'a' },
        },
      },
    }),
    ...group('batch/v1', {
      CronJob: { spec: { schedule: '*/5 * * * *', jobTemplate: { spec: job } } },
      Job: { spec: job },
    }),
    ...group('certificates.k8s.io/v1', {
      CertificateSigningRequest: {
        spec: {
          request: base64(certificateRequest),
          signerName: 'a.test/a',
          usages: ['client auth'],
        },
      },
    }),
    ...group('certificates.k8s.io/v1beta1', {
      ClusterTrustBundle: { spec: { trustBundle: certificate } },
    }),
    ...group('coordination.k8s.io/v1', { Lease: { spec: { renewTime: WHOLE_SECOND } } }),
    ...group('coordination.k8s.io/v1beta1', {
      LeaseCandidate: {
        spec: {
          leaseName: 'b',
          binaryVersion: '1.34.0',
          strategy: 'a.test/a',
          // kube-apiserver deletes a candidate whose renewal is overdue.
          renewTime: '2999-01-02T03:04:05.000000Z',
        },
      },
    }),
    ...group('discovery.k8s.io/v1', {
      EndpointSlice: {
        addressType: 'IPv4',
        endpoints: [{ addresses: ['10.1.0.1'], conditions: { ready: false } }],
      },
    }),
    ...group('events.k8s.io/v1', {
      Event: {
        metadata: { name: 'b' },
        ...{ eventTime: WHOLE_SECOND, type: 'Normal', action: 'a', reason: 'a' },
        ...{
          reportingController: 'a.test/a',
          reportingInstance: 'a',
          regarding: { namespace: 'default' },
        },
      },
    }),
    ...group('flowcontrol.apiserver.k8s.io/v1', {
      FlowSchema: { spec: { priorityLevelConfiguration: { name: 'a' } } },
      PriorityLevelConfiguration: {
        spec: { type: 'Limited', limited: { limitResponse: { type: 'Reject' } } },
      },
    }),
    ...group('networking.k8s.io/v1', {
      IPAddress: {
        metadata: { name: '10.3.0.1' },
        spec: { parentRef: { resource: 'a', name: 'a' } },
      },
      Ingress: { spec: { defaultBackend: { service: { name: 'a', port: { number: 80 } } } } },
      IngressClass: { spec: { controller: 'a.test/a' } },
      NetworkPolicy: { spec: { podSelector: {}, ingress: [{}, { from: [{ podSelector: {} }] }] } },
      ServiceCIDR: { spec: { cidrs: ['10.4.0.0/24'] } },
    }),
    ...group('node.k8s.io/v1', { RuntimeClass: { handler: 'a' } }),
    ...group('policy/v1', { PodDisruptionBudget: { spec: { maxUnavailable: 0, selector: {} } } }),
    ...group('rbac.authorization.k8s.io/v1', {
      ClusterRole: { rules },
      ClusterRoleBinding: binding,
      Role: { rules },
      RoleBinding: binding,
    }),
    ...group('resource.k8s.io/v1', {
      DeviceClass: { spec: { config: [{ opaque }] } },
      ResourceClaim: { spec: claim },
      ResourceClaimTemplate: { spec: { spec: claim } },
      ResourceSlice: {
        spec: {
          ...{
            driver: 'a.test',
            nodeName: 'a',
            pool: { name: 'a', generation: 0, resourceSliceCount: 1 },
          },
          devices: [
            { name: 'a', attributes: { a: { int: 0 } }, capacity: { a: { value: '1Gi' } } },
          ],
        },
      },
    }),
    ...group('scheduling.k8s.io/v1', { PriorityClass: { value: -1 } }),
    ...group('storage.k8s.io/v1', {
      CSIDriver: { spec: { attachRequired: false } },
      CSINode: { spec: { drivers: [{ name: 'a', nodeID: 'a' }] } },
      CSIStorageCapacity: { storageClassName: 'a', capacity: '0' },
      StorageClass: { provisioner: 'a.test/a' },
      VolumeAttachment: {
        spec: { attacher: 'a', nodeName: 'a', source: { persistentVolumeName: 'a' } },
      },
      VolumeAttributesClass: { driverName: 'a', parameters: { a: '0O7' } },
    }),
  ];
}
