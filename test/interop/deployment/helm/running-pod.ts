// The part of a kubelet that runs one pod: variables, volumes, init containers, restarts, HTTP probes
// and graceful termination. Probes and restarts are faster than in Kubernetes. A failed liveness probe
// makes the pod unready instead of restarting it, and resource limits are not applied.

import assert from 'node:assert/strict';
import { chmodSync, chownSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { Container, type Image, type Mount } from '../../../harness/image.js';
import { DNS_ADDRESS, type PodNetwork, type Sandbox } from './pod-network.js';

const PROBE_MS = 500;
const RESTART_MS = 2000;

/** A Kubernetes object as the API server returns it. */
export type Manifest = ReturnType<typeof JSON.parse>;

/** The API server has no such object. */
export class NotFound extends Error {}

export interface PodHost {
  readonly folder: string;
  readonly image: Image;
  readonly network: PodNetwork;
  /** Rejects unless the request succeeds, with `NotFound` for status 404. */
  call(method: string, path: string, body?: object): Promise<Manifest>;
}

export class RunningPod {
  readonly manifest: Manifest;
  readonly dnsName: string;
  readonly sandbox: Sandbox;
  /** Settles when the last container has exited after `stop`. */
  readonly finished: Promise<void>;
  container: Container | undefined;
  isReady = false;
  private readonly host: PodHost;
  private readonly namespacePath: string;
  private earlierLogs = '';
  private isStopping = false;

  constructor(host: PodHost, manifest: Manifest) {
    const { metadata, spec } = manifest;
    this.host = host;
    this.manifest = manifest;
    this.namespacePath = `/api/v1/namespaces/${metadata.namespace}`;
    this.dnsName = `${spec.hostname}.${spec.subdomain}.${metadata.namespace}.svc.cluster.local`;
    this.sandbox = host.network.addSandbox(this.dnsName);
    this.finished = this.run().finally(() => this.sandbox.remove());
  }

  get log(): string {
    return this.earlierLogs + (this.container?.log ?? '');
  }

  async stop(signal: NodeJS.Signals): Promise<void> {
    this.isStopping = true;
    await this.container?.stop(signal);
    await this.finished;
  }

  async probe({ httpGet, timeoutSeconds }: Manifest): Promise<boolean> {
    const { ports } = this.manifest.spec.containers[0];
    const { containerPort } = ports.find(({ name }) => name === httpGet.port);
    const url = `http://${this.sandbox.address}:${containerPort}${httpGet.path}`;
    try {
      const response = await fetch(url, { signal: AbortSignal.timeout(timeoutSeconds * 1000) });
      await response.arrayBuffer();
      return response.ok;
    } catch {
      return false;
    }
  }

  private async run(): Promise<void> {
    const { initContainers = [], containers } = this.manifest.spec;
    for (const spec of initContainers) {
      while (!this.isStopping && (await (await this.start(spec))?.exited) !== 0) {
        await pause(RESTART_MS);
      }
    }
    while (!this.isStopping) {
      const container = await this.start(containers[0]);
      if (container !== undefined) await this.watch(container, containers[0]);
      if (!this.isStopping) await pause(RESTART_MS);
    }
  }

  private async watch(container: Container, spec: Manifest): Promise<void> {
    const { startupProbe, livenessProbe, readinessProbe } = spec;
    const exited = container.exited.then(() => false);
    const passes = (probe: Manifest) => Promise.race([this.probe(probe), exited]);
    const firstProbeMs = Date.now() + (readinessProbe.initialDelaySeconds ?? 0) * 1000;
    await this.report(false);
    for (let failures = 0; container.isRunning; await Promise.race([pause(PROBE_MS), exited])) {
      if (Date.now() < firstProbeMs) continue;
      const hasStarted =
        this.isReady || ((await passes(startupProbe)) && (await passes(livenessProbe)));
      failures = hasStarted && (await passes(readinessProbe)) ? 0 : failures + 1;
      const isReady = failures < (this.isReady ? readinessProbe.failureThreshold : 1);
      if (isReady !== this.isReady) await this.report(isReady);
    }
    await this.report(false);
  }

  private async report(isReady: boolean): Promise<void> {
    if (this.isStopping) {
      this.isReady = false;
      return;
    }
    // An update of the status also replaces the labels.
    const { name, uid, labels } = this.manifest.metadata;
    const ready = { type: 'Ready', status: isReady ? 'True' : 'False' };
    const conditions = [{ ...ready, lastTransitionTime: new Date().toISOString() }];
    const status = { phase: 'Running', podIP: this.sandbox.address, conditions };
    await this.host.call('PUT', `${this.namespacePath}/pods/${name}/status`, {
      metadata: { name, uid, labels },
      status,
    });
    this.isReady = isReady;
  }

  /** Undefined if the pod is stopping, or refers to a missing object: a kubelet then retries. */
  private async start(spec: Manifest): Promise<Container | undefined> {
    try {
      return await this.createContainer(spec);
    } catch (error) {
      if (!(error instanceof NotFound)) throw error;
      this.earlierLogs += `CreateContainerConfigError: ${error.message}\n`;
      return undefined;
    }
  }

  private async createContainer(spec: Manifest): Promise<Container | undefined> {
    const env = await this.variablesOf(spec);
    const mounts = [...(await this.mountsOf(spec)), ...this.networkFiles()];
    if (this.isStopping) return undefined;
    const { securityContext, hostname } = this.manifest.spec;
    this.earlierLogs = this.log;
    this.container = new Container(this.host.image, {
      command: [...spec.command, ...spec.args].map((text) => expand(text, env)),
      user: `${securityContext.runAsUser}:${securityContext.runAsGroup}`,
      network: this.sandbox.path,
      readOnlyRoot: spec.securityContext.readOnlyRootFilesystem,
      dropsCapabilities: spec.securityContext.capabilities.drop.includes('ALL'),
      ...{ env, mounts, hostname },
    });
    return this.container;
  }

  private async variablesOf({ env, envFrom }: Manifest): Promise<Record<string, string>> {
    const variables = {};
    for (const { configMapRef, secretRef } of envFrom) {
      Object.assign(variables, await this.entriesOf(configMapRef?.name, secretRef?.name));
    }
    for (const { name, value = '', valueFrom } of env) {
      const { fieldRef, secretKeyRef: secret } = valueFrom ?? {};
      if (secret) variables[name] = (await this.entriesOf(undefined, secret.name))[secret.key];
      else if (fieldRef) {
        assert.equal(fieldRef.fieldPath, 'metadata.name');
        variables[name] = this.manifest.metadata.name;
      } else variables[name] = expand(value, variables);
    }
    return variables;
  }

  private async entriesOf(configMap?: string, secret?: string): Promise<Record<string, string>> {
    const path = configMap ? `configmaps/${configMap}` : `secrets/${secret}`;
    const { data } = await this.host.call('GET', `${this.namespacePath}/${path}`);
    if (configMap) return data;
    return Object.fromEntries(Object.keys(data).map((key) => [key, atob(data[key])]));
  }

  private async mountsOf({ volumeMounts }: Manifest): Promise<Mount[]> {
    const { metadata, spec } = this.manifest;
    const mounts: Mount[] = [];
    for (const { name, mountPath, readOnly } of volumeMounts) {
      const { persistentVolumeClaim, configMap, secret } = spec.volumes.find(
        (volume) => volume.name === name,
      );
      const claimPath = `persistentvolumeclaims/${persistentVolumeClaim?.claimName}`;
      const claim =
        persistentVolumeClaim &&
        (await this.host.call('GET', `${this.namespacePath}/${claimPath}`));
      const source = join(this.host.folder, claim?.metadata.uid ?? `${metadata.uid}-${name}`);
      mkdirSync(source, { recursive: true });
      if (configMap || secret) {
        const entries = await this.entriesOf(configMap?.name, secret?.secretName);
        const { defaultMode: mode } = configMap ?? secret;
        for (const key in entries) writeFileSync(join(source, key), entries[key], { mode });
      } else {
        chownSync(source, 0, spec.securityContext.fsGroup);
        chmodSync(source, 0o2775);
      }
      mounts.push({ source, target: mountPath, readOnly });
    }
    return mounts;
  }

  private networkFiles(): Mount[] {
    const { uid, name } = this.manifest.metadata;
    return Object.entries({
      hosts: `127.0.0.1 localhost\n${this.sandbox.address} ${this.dnsName} ${name}\n`,
      'resolv.conf': `nameserver ${DNS_ADDRESS}\n`,
    }).map(([file, text]) => {
      const source = join(this.host.folder, `${uid}-${file}`);
      writeFileSync(source, text);
      return { source, target: `/etc/${file}` };
    });
  }
}

/** Kubernetes' expansion of $(NAME), in which $$ is an escaped $. */
function expand(text: string, variables: Record<string, string>): string {
  return text.replace(/\$\$|\$\((\w+)\)/g, (whole, name) =>
    name === undefined ? '$' : (variables[name] ?? whole),
  );
}
