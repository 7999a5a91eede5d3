# The container image. It has the user, paths and working directory of Go etcd's image.
# See docs/deploying/CONTAINERS.md.
#
#   docker build -f packaging/Dockerfile -t etcd-ts:VERSION .
#   docker build -f packaging/Dockerfile -t etcd-ts:VERSION-nonroot --target nonroot .

ARG BASE=docker.io/library/node:24-slim

FROM ${BASE} AS build
WORKDIR /build
COPY . .
RUN npm ci --ignore-scripts --no-audit --no-fund \
  && node tools/build.mjs --bundles \
  && rm -r dist/bin/console dist/bin/*.map \
  && mkdir -p /opt/etcd/dist \
  && mv bin package.json LICENSE packaging/image/* /opt/etcd/ \
  && mv dist/bin /opt/etcd/dist/ \
  && chmod -R a+rX /opt/etcd \
  && rm -rf /build/*

FROM ${BASE} AS root
COPY --from=build /opt/etcd /opt/etcd
# A new volume inherits this owner and mode. User 1000 and group 0 can write to it, so root needs no
# capability.
RUN ln -s /opt/etcd/bin/etcd /opt/etcd/bin/etcdctl /opt/etcd/bin/etcdutl /usr/local/bin/ \
  && install -d /var/etcd \
  && install -d -m 770 -o 1000 -g 0 /var/lib/etcd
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
