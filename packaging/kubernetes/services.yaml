# For clients: http://clusterkit.NAMESPACE.svc:8080 is any node that is ready.
apiVersion: v1
kind: Service
metadata:
  name: clusterkit
  labels: {app.kubernetes.io/name: clusterkit}
spec:
  selector: {app.kubernetes.io/name: clusterkit}
  ports:
    - {name: http, port: 8080, targetPort: http}
---
# For the nodes: gives each pod a name, also while it is not ready, because it gets ready only when the others reach it.
apiVersion: v1
kind: Service
metadata:
  name: clusterkit-nodes
  labels: {app.kubernetes.io/name: clusterkit}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: clusterkit}
  ports:
    - {name: http, port: 8080, targetPort: http}
    - {name: transport, port: 9080, targetPort: transport}
