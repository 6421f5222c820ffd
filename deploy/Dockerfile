# Build it in the unpacked archive of `./dcore dist`:
#   docker build -f deploy/Dockerfile -t dcore:0.8.0 .
# Applications that are given as Java sources need 25.0.3_9-jdk.
FROM eclipse-temurin:25.0.3_9-jre
RUN groupadd --gid 10001 dcore \
 && useradd --uid 10001 --gid 10001 --home-dir /data --no-create-home dcore \
 && install -d -o 10001 -g 10001 /data
COPY bin /opt/dcore/bin
COPY lib /opt/dcore/lib
ENV PATH=/opt/dcore/bin:$PATH
# Below the volume's root, which may belong to root and hold lost+found.
ENV DCORE_DATA_DIR=/data/agent
ENV DCORE_LOG_FORMAT=json
# A number, so that Kubernetes can verify runAsNonRoot.
USER 10001:10001
VOLUME /data
EXPOSE 7000/tcp 7000/udp 7100/tcp 2379/tcp
ENTRYPOINT ["/opt/dcore/bin/dcore"]
CMD ["agent"]
