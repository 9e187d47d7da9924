# A JSON patch for statefulset.yaml: TLS and the cluster secret, both from the Secret `clusterkit`, which takes the place
# of `clusterkit-secret`. docs/operate/install.md creates it.
- op: add
  path: /spec/template/spec/containers/0/env/-
  value: {name: CLUSTERKIT_HTTP_TLS_CERTIFICATE, value: /secrets/$(CLUSTERKIT_NODE_ID).pem}
- op: add
  path: /spec/template/spec/containers/0/env/-
  value: {name: CLUSTERKIT_HTTP_TLS_KEY, value: /secrets/$(CLUSTERKIT_NODE_ID).key}
- op: add
  path: /spec/template/spec/containers/0/env/-
  value: {name: CLUSTERKIT_HTTP_TLS_AUTHORITIES, value: /secrets/authority.pem}
- op: add
  path: /spec/template/spec/containers/0/env/-
  value: {name: CLUSTERKIT_HTTP_TLS_CLIENTS, value: optional}
- op: add
  path: /spec/template/spec/containers/0/env/-
  value: {name: CLUSTERKIT_CLUSTER_SECRET_FILE, value: /secrets/cluster.secret}
- op: replace
  path: /spec/template/spec/volumes
  value: [{name: secrets, secret: {secretName: clusterkit, defaultMode: 288}}]  # 0440
# Existing certificates may lack the namespace, so the nodes advertise it only with qualified-names.yaml.
- op: test
  path: /spec/template/spec/containers/0/env/2/name
  value: NODE_DOMAIN
- op: replace
  path: /spec/template/spec/containers/0/env/2/value
  value: clusterkit-nodes
