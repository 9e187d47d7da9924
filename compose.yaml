# A cluster of three nodes: docker compose up --wait
# They answer at ports 8081, 8082 and 8083 of this machine only, without authentication. packaging/image/compose.tls.yaml adds TLS.
# Three nodes on etcd, at ports 8091 to 8093: docker compose --profile etcd up --wait etcd-node-1 etcd-node-2 etcd-node-3
# To stop those too: docker compose --profile etcd down
x-node: &node
  image: clusterkit
  pull_policy: never  # the first node builds it: several builds of one tag collide
  restart: unless-stopped
  healthcheck:
    test: [CMD, entrypoint, clusterkit-probe, /readyz]
    interval: 2s
    start_period: 30s
  depends_on:
    new-secret: {condition: service_completed_successfully}
x-settings: &settings
  JOIN_ADDR: node-1:8080,node-2:8080,node-3:8080
  CLUSTERKIT_CLUSTER_SECRET_FILE: /cluster/cluster.secret
  # Requests to a published port arrive from Docker's gateway, which a protected cluster treats as another machine.
  # Remove this before you publish a port on another address than 127.0.0.1. It applies to a new cluster only.
  CLUSTER_ACCESS: open
# Generates the cluster secret at the first start. A volume at /data belongs to the nodes' user.
x-new-secret: &new-secret
  pull_policy: never
  command: [sh, -c, test -e cluster.secret || clusterkit new secret cluster.secret]
  healthcheck: {disable: true}
  network_mode: none
x-etcd-node: &etcd-node
  <<: *node
  profiles: [etcd]
  image: clusterkit-etcd
  depends_on:
    etcd: {condition: service_started}
    etcd-new-secret: {condition: service_completed_successfully}
x-on-etcd: &on-etcd
  <<: *settings
  JOIN_ADDR: etcd-node-1:8080,etcd-node-2:8080,etcd-node-3:8080
  CLUSTERKIT_PLUGINS_CONSENSUS: etcd
  CLUSTERKIT_CONSENSUS_ENDPOINTS: etcd:2379

services:
  new-secret:
    <<: *new-secret
    image: clusterkit
    volumes: ["secret:/data"]
  node-1:
    <<: *node
    build: .
    hostname: node-1
    environment: {<<: *settings, NODE_ID: node-1}
    ports: ["127.0.0.1:8081:8080"]
    volumes: ["node-1:/data", "secret:/cluster:ro"]
  node-2:
    <<: *node
    hostname: node-2
    environment: {<<: *settings, NODE_ID: node-2}
    ports: ["127.0.0.1:8082:8080"]
    volumes: ["node-2:/data", "secret:/cluster:ro"]
  node-3:
    <<: *node
    hostname: node-3
    environment: {<<: *settings, NODE_ID: node-3}
    ports: ["127.0.0.1:8083:8080"]
    volumes: ["node-3:/data", "secret:/cluster:ro"]

  # One member is enough for a trial. It has no login, and no port on this machine.
  etcd:
    profiles: [etcd]
    image: gcr.io/etcd-development/etcd:v3.5.21
    restart: unless-stopped
    command: [etcd, --data-dir=/data, --auto-compaction-retention=5m,
              "--listen-client-urls=http://0.0.0.0:2379", "--advertise-client-urls=http://etcd:2379"]
    volumes: ["etcd:/data"]
  etcd-new-secret:
    <<: *new-secret
    profiles: [etcd]
    image: clusterkit-etcd
    volumes: ["etcd-secret:/data"]
  etcd-node-1:
    <<: *etcd-node
    build: {context: ., args: {WITH_ETCD: "yes"}}
    hostname: etcd-node-1
    environment: {<<: *on-etcd, NODE_ID: etcd-node-1}
    ports: ["127.0.0.1:8091:8080"]
    volumes: ["etcd-node-1:/data", "etcd-secret:/cluster:ro"]
  etcd-node-2:
    <<: *etcd-node
    hostname: etcd-node-2
    environment: {<<: *on-etcd, NODE_ID: etcd-node-2}
    ports: ["127.0.0.1:8092:8080"]
    volumes: ["etcd-node-2:/data", "etcd-secret:/cluster:ro"]
  etcd-node-3:
    <<: *etcd-node
    hostname: etcd-node-3
    environment: {<<: *on-etcd, NODE_ID: etcd-node-3}
    ports: ["127.0.0.1:8093:8080"]
    volumes: ["etcd-node-3:/data", "etcd-secret:/cluster:ro"]

volumes:
  secret:
  node-1:
  node-2:
  node-3:
  etcd:
  etcd-secret:
  etcd-node-1:
  etcd-node-2:
  etcd-node-3:
