apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: clusterkit
  labels: {app.kubernetes.io/name: clusterkit}
spec:
  serviceName: clusterkit-nodes
  replicas: 3  # only `kubectl scale` can lower this, after a drain: docs/operate/install.md
  podManagementPolicy: Parallel  # a cluster begins when a majority of its nodes runs
  # A RollingUpdate ignores the disruption budget, and can stop a second pod while one is down. The script `rollout` replaces the pods.
  # If an apply fails with "only allowed for updateStrategy 'RollingUpdate'", run `rollout`, and apply again. Do not use --force.
  updateStrategy: {type: OnDelete}
  selector:
    matchLabels: {app.kubernetes.io/name: clusterkit}
  template:
    metadata:
      labels: {app.kubernetes.io/name: clusterkit}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {app.kubernetes.io/name: clusterkit}
      containers:
        - name: clusterkit
          image: clusterkit
          imagePullPolicy: IfNotPresent
          env:
            - name: CLUSTERKIT_NODE_ID
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
            # Names, because a pod gets a new address each time that it starts.
            - name: CLUSTERKIT_HTTP_ADVERTISE
              value: $(CLUSTERKIT_NODE_ID).clusterkit-nodes:8080
            # Stays as it is when you change the number of replicas.
            - name: CLUSTERKIT_CLUSTER_SEEDS
              value: clusterkit-0.clusterkit-nodes:8080,clusterkit-1.clusterkit-nodes:8080,clusterkit-2.clusterkit-nodes:8080
            # Time for a pod to start on another machine before its copies are placed anew.
            - name: CLUSTERKIT_REBALANCE_GRACE
              value: 2m
          ports:
            - {name: http, containerPort: 8080}
            - {name: transport, containerPort: 9080}
          # The node answers these three without TLS and without a token, whatever it asks of other clients.
          startupProbe:  # the node answers when it has read its store
            httpGet: {path: /health, port: http}
            periodSeconds: 1
            failureThreshold: 600
          livenessProbe:  # fails when the node loop has hung for 30 s
            httpGet: {path: /livez, port: http}
            timeoutSeconds: 5
          readinessProbe:  # about this pod, whatever some partition does
            httpGet: {path: /readyz, port: http}
            periodSeconds: 2
            timeoutSeconds: 2
          resources:
            requests: {cpu: 100m, memory: 128Mi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /data}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 1Gi}
