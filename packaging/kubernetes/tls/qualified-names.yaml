# A JSON patch to apply after patch.yaml. The nodes advertise POD.clusterkit-nodes.NAMESPACE.svc, which clients
# in other namespaces can resolve. Each node's certificate must contain that name.
- op: test
  path: /spec/template/spec/containers/0/env/2/name
  value: NODE_DOMAIN
- op: replace
  path: /spec/template/spec/containers/0/env/2/value
  value: clusterkit-nodes.$(POD_NAMESPACE).svc
