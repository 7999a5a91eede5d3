# docker build -f packaging/Dockerfile -t etcd-ts .
# docker run -p 2379:2379 -v etcd:/var/lib/etcd etcd-ts
#
# With other flags: docker run … etcd-ts etcd --name a --data-dir /var/lib/etcd/data …

FROM node:22-slim AS build
WORKDIR /build
COPY . .
RUN npm ci --ignore-scripts --no-audit --no-fund && node tools/build.mjs

FROM node:22-slim
COPY --from=build /build/bin /opt/etcd/bin
COPY --from=build /build/dist/bin /opt/etcd/dist/bin
COPY --from=build /build/node_modules/bcryptjs /opt/etcd/node_modules/bcryptjs
COPY --from=build /build/node_modules/jose /opt/etcd/node_modules/jose
COPY --from=build /build/node_modules/yaml /opt/etcd/node_modules/yaml
COPY --from=build /build/package.json /build/LICENSE /opt/etcd/
RUN ln -s /opt/etcd/bin/etcd /opt/etcd/bin/etcdctl /opt/etcd/bin/etcdutl /usr/local/bin/ \
  && install -d -m 700 -o 1000 -g 1000 /var/lib/etcd
USER 1000:1000
WORKDIR /var/lib/etcd
VOLUME /var/lib/etcd
EXPOSE 2379 2380
HEALTHCHECK --interval=10s --timeout=5s --start-period=60s \
  CMD node -e "fetch('http://127.0.0.1:2379/livez').then((a) => process.exit(a.ok ? 0 : 1), () => process.exit(1))"
CMD ["etcd", "--data-dir=/var/lib/etcd/data", "--listen-client-urls=http://0.0.0.0:2379", "--advertise-client-urls=http://localhost:2379"]
