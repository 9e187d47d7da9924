# One node of ClusterKit; docs/operate/install.md tells how to run it.
# DEBIAN: any image of Debian 12, such as a mirror's.
ARG DEBIAN=debian:bookworm-slim
# WITH_ETCD: any text adds the plugin consensus-etcd and gRPC.
ARG WITH_ETCD=
# MICROMAMBA: any image with /bin/micromamba, which installs GCC and CMake.
ARG MICROMAMBA=docker.io/mambaorg/micromamba:2

FROM $MICROMAMBA AS micromamba

FROM $DEBIAN AS build
WORKDIR /src/clusterkit
COPY --from=micromamba /bin/micromamba /usr/local/bin/
COPY scripts/install-deps scripts/requirements scripts/toolchain scripts/
ARG WITH_ETCD
RUN scripts/install-deps --run && scripts/toolchain /opt/toolchain \
 && if [ -n "$WITH_ETCD" ]; then apt-get update && apt-get install --yes --no-install-recommends libgrpc++-dev; fi
ENV PATH=/opt/toolchain/bin:$PATH
COPY . .
RUN cmake --preset release -D CLUSTERKIT_TESTS=OFF \
 && cmake --build --preset release --target clusterkitd clusterkit_cli plugins ${WITH_ETCD:+consensus-etcd} \
 && strip build/release/bin/* build/release/lib/clusterkit/clusterkit-sink build/release/lib/clusterkit/plugins/* \
 && packaging/install-docs build/doc >/dev/null

FROM $DEBIAN
ARG WITH_ETCD
RUN apt-get update \
 && apt-get install --yes --no-install-recommends ca-certificates \
      libjemalloc2 libldns3 liblua5.4-0 libnghttp2-14 libpococrypto80 libpocojson80 libpoconet80 libpocoutil80 libpocoxml80 \
      liblzma5 libnl-route-3-200 libprometheus-cpp-core1.0 libre2-9 libsqlite3-0 libssl3 libzmq5 tini ${WITH_ETCD:+libgrpc++1.51} \
 && rm -rf /var/lib/apt/lists/* /var/cache/apt/* \
 && install --directory --owner=10001 --group=10001 /data
COPY --from=build /src/clusterkit/build/release/bin /usr/local/bin
COPY --from=build /src/clusterkit/build/release/lib/clusterkit /usr/local/lib/clusterkit
COPY config/clusterkit.ini /etc/clusterkit/
COPY --from=build /src/clusterkit/build/doc /usr/local/share/doc/clusterkit
COPY packaging/image/entrypoint packaging/image/clusterkit-probe /usr/local/bin/
USER 10001:10001
WORKDIR /data
VOLUME /data
EXPOSE 8080 9080
# tini takes note of the end of processes that hook scripts have left behind.
ENTRYPOINT ["tini", "--", "entrypoint"]
HEALTHCHECK --interval=10s --timeout=5s --start-period=30s CMD ["entrypoint", "clusterkit-probe", "/livez"]
