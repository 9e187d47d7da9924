# Refuses a manifest that lowers `replicas`, because the pods would stop without a drain. `kubectl scale` uses a subresource, and still works.
# Both objects are cluster-wide, and protect ClusterKit in every namespace.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: clusterkit-scale
  labels: {app.kubernetes.io/name: clusterkit}
spec:
  matchConstraints:
    objectSelector:
      matchLabels: {app.kubernetes.io/name: clusterkit}
    resourceRules:
      - {apiGroups: [apps], apiVersions: [v1], resources: [statefulsets], operations: [UPDATE]}
  validations:
    - expression: object.spec.replicas >= oldObject.spec.replicas
      reason: Forbidden  # after the default, Invalid, `kubectl apply --force` would delete the StatefulSet
      messageExpression: >-
        'replicas: %d would stop nodes without a drain; set replicas: %d in the manifest, or drain them and run kubectl scale'
        .format([object.spec.replicas, oldObject.spec.replicas])
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: clusterkit-scale
  labels: {app.kubernetes.io/name: clusterkit}
spec:
  policyName: clusterkit-scale
  validationActions: [Deny]
