apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: clusterkit
  labels: {app.kubernetes.io/name: clusterkit}
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow  # so that a rollout can repair a cluster in which no pod is ready
  selector:
    matchLabels: {app.kubernetes.io/name: clusterkit}
