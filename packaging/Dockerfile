# A container image with the package of `mvn package -Pdist` or of a release.
#
#   docker build -f packaging/Dockerfile -t quorate:0.10.0 cli/target
#   docker run -p 2379:2379 -v quorate:/data quorate:0.10.0
#
# With a read-only file system:
#
#   docker run --read-only -p 2379:2379 -v quorate:/data quorate:0.10.0
#
# With a command line for etcd's image:
#
#   docker run -p 2379:2379 quorate:0.10.0 etcd --name n1
FROM eclipse-temurin:25-jdk AS unpacked
ADD quorate-0.10.0.tar.gz /opt
# A node does not need the artifacts for applications.
RUN rm -rf /opt/quorate-0.10.0/repository

FROM eclipse-temurin:25-jdk
COPY --from=unpacked /opt/quorate-0.10.0 /opt/quorate-0.10.0
# For the upload of the continuous backup.
COPY --from=rclone/rclone:1.73.3 /usr/local/bin/rclone /usr/local/bin/rclone
# The ids are fixed, because existing volumes belong to them.
RUN groupadd --non-unique --gid 999 quorate && useradd --non-unique --uid 999 --gid 999 --system --no-create-home quorate
RUN install -d -o quorate -m 0700 /data
# The Helm chart runs the command quorate, and kubeadm's pod runs etcd.
RUN ln -s /opt/quorate-0.10.0/bin/quorate /usr/local/bin/quorate
RUN ln -s /opt/quorate-0.10.0/bin/quorate /usr/local/bin/etcd
# If the image has another JDK build than the package, these commands record archives of classes for it.
RUN sh -c 'quorate server --data-dir /tmp/training --warm-up 6s & \
    until quorate put key value; do kill -0 $! && sleep 1 || exit; done; kill $! && wait $! && rm -r /tmp/training'
# Kubernetes can check runAsNonRoot only with a number.
USER 999:999

# Flags, variables such as QUORATE_DATA_DIR, and a configuration file override these defaults.
ENV QUORATE_DEFAULT_DATA_DIR=/data \
    QUORATE_DEFAULT_LISTEN_CLIENT_URLS=http://0.0.0.0:2379 \
    QUORATE_DEFAULT_ADVERTISE_CLIENT_URLS=http://127.0.0.1:2379
VOLUME /data
EXPOSE 2379 2380
ENTRYPOINT ["/opt/quorate-0.10.0/bin/quorate"]
CMD ["server"]
