# The container image. It has the user, paths and working directory of Go etcd's image.
# See docs/deploying/CONTAINERS.md.
#
#   docker build -f packaging/Dockerfile -t etcd-ts:VERSION .
#   docker build -f packaging/Dockerfile -t etcd-ts:VERSION-nonroot --target nonroot .

ARG BASE=docker.io/library/node:24-slim

# Only this stage may run commands, and its output must suit every architecture: the release runs it
# once, and has no emulator.
FROM ${BASE} AS build
WORKDIR /build
COPY . .
# A new volume inherits the owner and mode of /var/lib/etcd. User 1000 and group 0 can write to it, so
# root needs no capability.
RUN npm ci --ignore-scripts --no-audit --no-fund \
  && node tools/build.mjs --bundles \
  && rm -r dist/bin/console dist/bin/*.map \
  && install -d /image/opt/etcd/dist /image/usr/local/bin /image/var/etcd /image/var/lib \
  && cp --parents $(node tools/build/manual-sources.mjs) /image/opt/etcd/ \
  && mv bin package.json LICENSE packaging/image/* /image/opt/etcd/ \
  && mv dist/bin /image/opt/etcd/dist/ \
  && chmod -R a+rX /image \
  && ln -s /opt/etcd/bin/etcd /opt/etcd/bin/etcdctl /opt/etcd/bin/etcdutl /image/usr/local/bin/ \
  && install -d -m 770 -o 1000 -g 0 /image/var/lib/etcd \
  && rm -rf /build/*

FROM ${BASE} AS root
COPY --from=build /image/ /
ENV ETCDTS_DATA_ROOT=/var/lib/etcd ETCDTS_HEALTH_SOCKET=true
WORKDIR /var/lib/etcd
VOLUME /var/lib/etcd
EXPOSE 2379 2380
HEALTHCHECK --interval=10s --timeout=5s --start-period=60s CMD ["node", "/opt/etcd/health-check.cjs"]
# The base image's entry point would pass an unknown command to Node.
ENTRYPOINT []
CMD ["/bin/sh", "/opt/etcd/default-command.sh"]

FROM root AS nonroot
USER 1000:1000

# The last stage is the default target.
FROM root
