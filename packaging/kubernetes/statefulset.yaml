apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: clusterkit
  labels: {app.kubernetes.io/name: clusterkit}
spec:
  serviceName: clusterkit-nodes
  replicas: 3  # Drain a node before you lower this: docs/operate/install.md
  podManagementPolicy: Parallel  # a cluster begins when a majority of its nodes runs
  updateStrategy: {type: RollingUpdate}
  selector:
    matchLabels: {app.kubernetes.io/name: clusterkit}
  template:
    metadata:
      labels: {app.kubernetes.io/name: clusterkit}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 155  # This leaves 30 s after the preStop hook.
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
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef: {fieldPath: metadata.namespace}
            # Clients in every namespace can resolve the names in this domain.
            - name: NODE_DOMAIN
              value: clusterkit-nodes.$(POD_NAMESPACE).svc
            # Names, because a pod gets a new address each time that it starts.
            - name: CLUSTERKIT_HTTP_ADVERTISE
              value: $(CLUSTERKIT_NODE_ID).$(NODE_DOMAIN):8080
            # Stays as it is when you change the number of replicas.
            - name: CLUSTERKIT_CLUSTER_SEEDS
              value: clusterkit-0.$(NODE_DOMAIN):8080,clusterkit-1.$(NODE_DOMAIN):8080,clusterkit-2.$(NODE_DOMAIN):8080
            # Time for a pod to start on another machine before its copies are placed anew.
            - name: CLUSTERKIT_REBALANCE_GRACE
              value: 2m
            # A new node does not start without this file.
            - name: CLUSTER_SECRET_FILE
              value: /secrets/cluster.secret
          ports:
            - {name: http, containerPort: 8080}
            - {name: transport, containerPort: 9080}
          # A rolling update ignores the disruption budget, so the pod waits until the cluster can spare it.
          # If the hook fails or times out, the pod stops anyway, with the event FailedPreStopHook.
          lifecycle:
            preStop:
              exec:
                command: [entrypoint, timeout, 125s, clusterkit, --token-file, /data/operator.token, can-stop, --wait, 120s]
          # The node answers these three without TLS and without a token, whatever it asks of other clients.
          startupProbe:  # the node answers when it has read its store
            httpGet: {path: /health, port: http}
            periodSeconds: 1
            failureThreshold: 600
          livenessProbe:  # fails when the node loop has hung for 30 s
            httpGet: {path: /livez, port: http}
            timeoutSeconds: 5
            terminationGracePeriodSeconds: 30  # The restart of a hung node does not wait for the whole hook.
          readinessProbe:  # about this pod, whatever some partition does
            httpGet: {path: /readyz, port: http}
            periodSeconds: 2
            timeoutSeconds: 2
          resources:
            # With all default quotas full, the records take up to 704 MiB: docs/reference/limits.md
            requests: {cpu: 100m, memory: 1Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: secrets, mountPath: /secrets, readOnly: true}
      volumes:
        # docs/operate/install.md#kubernetes creates the Secret. It is optional here, so that a running cluster
        # without a secret survives an update.
        - name: secrets
          secret: {secretName: clusterkit-secret, optional: true, defaultMode: 288}  # 0440
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          # This suits a small state without sinks. Raise it before the first apply: docs/operate/install.md#kubernetes
          requests: {storage: 1Gi}
