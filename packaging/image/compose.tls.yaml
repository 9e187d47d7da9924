# TLS and a secret for the three nodes of compose.yaml; docs/operate/install.md makes the files in ./secrets.
#   SECRETS_GROUP=$(id -g) docker compose -f compose.yaml -f packaging/image/compose.tls.yaml up --wait
x-secured: &secured
  group_add: ["${SECRETS_GROUP:?the number of the group that may read ./secrets}"]
  # A mount of a single file would never show a renewed certificate. The nodes can read only the files that the group can.
  volumes: ["./secrets:/secrets:ro"]
x-tls: &tls
  CLUSTERKIT_HTTP_TLS_AUTHORITIES: /secrets/authority.pem
  CLUSTERKIT_HTTP_TLS_CLIENTS: optional
  CLUSTERKIT_CLUSTER_SECRET_FILE: /secrets/cluster.secret

services:
  node-1:
    <<: *secured
    environment:
      <<: *tls
      CLUSTERKIT_HTTP_TLS_CERTIFICATE: /secrets/node-1.pem
      CLUSTERKIT_HTTP_TLS_KEY: /secrets/node-1.key
  node-2:
    <<: *secured
    environment:
      <<: *tls
      CLUSTERKIT_HTTP_TLS_CERTIFICATE: /secrets/node-2.pem
      CLUSTERKIT_HTTP_TLS_KEY: /secrets/node-2.key
  node-3:
    <<: *secured
    environment:
      <<: *tls
      CLUSTERKIT_HTTP_TLS_CERTIFICATE: /secrets/node-3.pem
      CLUSTERKIT_HTTP_TLS_KEY: /secrets/node-3.key
