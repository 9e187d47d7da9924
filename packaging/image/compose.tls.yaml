# TLS and a secret for the three nodes of compose.yaml; docs/operate/install.md makes the files in ./secrets.
#   SECRETS_GROUP=$(id -g) docker compose -f compose.yaml -f packaging/image/compose.tls.yaml up --wait
x-secured: &secured
  group_add: ["${SECRETS_GROUP:?the number of the group that may read ./secrets}"]
  environment:
    CLUSTERKIT_HTTP_TLS_CERTIFICATE: /secrets/node.pem
    CLUSTERKIT_HTTP_TLS_KEY: /secrets/node.key
    CLUSTERKIT_HTTP_TLS_AUTHORITIES: /secrets/authority.pem
    CLUSTERKIT_HTTP_TLS_CLIENTS: optional
    CLUSTERKIT_CLUSTER_SECRET_FILE: /secrets/cluster.secret

services:
  node-1:
    <<: *secured
    volumes:
      - ./secrets/node-1.pem:/secrets/node.pem:ro
      - ./secrets/node-1.key:/secrets/node.key:ro
      - ./secrets/authority.pem:/secrets/authority.pem:ro
      - ./secrets/cluster.secret:/secrets/cluster.secret:ro
  node-2:
    <<: *secured
    volumes:
      - ./secrets/node-2.pem:/secrets/node.pem:ro
      - ./secrets/node-2.key:/secrets/node.key:ro
      - ./secrets/authority.pem:/secrets/authority.pem:ro
      - ./secrets/cluster.secret:/secrets/cluster.secret:ro
  node-3:
    <<: *secured
    volumes:
      - ./secrets/node-3.pem:/secrets/node.pem:ro
      - ./secrets/node-3.key:/secrets/node.key:ro
      - ./secrets/authority.pem:/secrets/authority.pem:ro
      - ./secrets/cluster.secret:/secrets/cluster.secret:ro
