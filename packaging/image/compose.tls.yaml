# TLS and your own cluster secret for the three nodes of compose.yaml; docs/operate/install.md makes the files in ./secrets.
#   docker compose -f compose.yaml -f packaging/image/compose.tls.yaml up --wait
x-secured: &secured
  depends_on:
    secrets: {condition: service_healthy}
  environment:
    CLUSTERKIT_HTTP_TLS_CERTIFICATE: /secrets/node.pem
    CLUSTERKIT_HTTP_TLS_KEY: /secrets/node.key
    CLUSTERKIT_HTTP_TLS_AUTHORITIES: /secrets/authority.pem
    CLUSTERKIT_HTTP_TLS_CLIENTS: optional
    CLUSTERKIT_CLUSTER_SECRET_FILE: /secrets/cluster.secret

services:
  # Copies each node's files to a volume of its own, also after a renewal.
  secrets:
    image: clusterkit
    pull_policy: never
    restart: unless-stopped
    command: [bash, /copy-secrets, /secrets, /nodes, /data/ready]
    healthcheck:
      test: [CMD, test, -e, /data/ready]
      interval: 2s
      start_period: 30s
    user: "0:10001"  # root reads the originals, and the nodes' group reads the copies
    cap_drop: [ALL]
    cap_add: [DAC_OVERRIDE]
    security_opt: [no-new-privileges, label=disable]  # SELinux would deny the bind mounts, and `z` would relabel the originals
    network_mode: none
    read_only: true
    tmpfs: [/data]
    volumes:
      - ./packaging/image/copy-secrets:/copy-secrets:ro  # mounted, so that an image of any version works
      - ./secrets:/secrets:ro
      - node-1-secrets:/nodes/node-1
      - node-2-secrets:/nodes/node-2
      - node-3-secrets:/nodes/node-3
  node-1:
    <<: *secured
    volumes: ["node-1-secrets:/secrets:ro"]
  node-2:
    <<: *secured
    volumes: ["node-2-secrets:/secrets:ro"]
  node-3:
    <<: *secured
    volumes: ["node-3-secrets:/secrets:ro"]

volumes:
  node-1-secrets:
  node-2-secrets:
  node-3-secrets:
