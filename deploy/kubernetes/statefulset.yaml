# Three voters; further replicas are learners. They need the secret dcore-authority: see docs/operation/install.md.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: dcore
  labels:
    app.kubernetes.io/name: dcore
spec:
  replicas: 3
  serviceName: dcore-peers
  # No agent is ready without a majority, so all start at once. In order, a first pod that has lost
  # its volume would also wait forever for its vote.
  podManagementPolicy: Parallel
  # With Parallel, a rolling update would stop a second agent while one is down. To apply a change,
  # evict the pods: see docs/operation/install.md#upgrade-or-change-the-agents.
  updateStrategy:
    type: OnDelete
    # Clears the default that an existing StatefulSet has, which OnDelete does not allow.
    rollingUpdate: null
  minReadySeconds: 10
  selector:
    matchLabels:
      app.kubernetes.io/name: dcore
      app.kubernetes.io/component: agent
  template:
    metadata:
      labels:
        app.kubernetes.io/name: dcore
        app.kubernetes.io/component: agent
    spec:
      # Service links would add DCORE_… variables, which the agent would read as options.
      enableServiceLinks: false
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 120
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        # Otherwise every start would open the agent's private files to the group.
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      affinity:
        podAntiAffinity:
          # Needs three nodes. Delete this rule to try the manifests on fewer.
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app.kubernetes.io/name: dcore
                  app.kubernetes.io/component: agent
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: topology.kubernetes.io/zone
                labelSelector:
                  matchLabels:
                    app.kubernetes.io/name: dcore
                    app.kubernetes.io/component: agent
      containers:
        - name: agent
          image: dcore:0.8.0
          command: [/opt/dcore/bin/dcore, agent]
          env:
            - name: POD_IP
              valueFrom: {fieldRef: {fieldPath: status.podIP}}
            - name: POD_NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            - name: DCORE_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - {name: DCORE_DATA_DIR, value: /data/agent}
            # With IPv6, write [$(POD_IP)]:7000, [::]:7100 and [::]:2379.
            - {name: DCORE_BIND, value: "$(POD_IP):7000"}
            - {name: DCORE_ADMIN, value: "0.0.0.0:7100"}
            - {name: DCORE_ETCD, value: "0.0.0.0:2379"}
            - {name: DCORE_JOIN_DNS, value: "dcore-peers:7000"}
            # The first voters. Once the store exists, only `dcore voters` changes them.
            - {name: DCORE_VOTERS, value: "dcore-0,dcore-1,dcore-2"}
            - {name: DCORE_AUTHORITY_DIR, value: /authority}
            - name: DCORE_CERTIFICATE_HOST
              value: |-
                dcore
                dcore.$(POD_NAMESPACE)
                dcore.$(POD_NAMESPACE).svc
                dcore.$(POD_NAMESPACE).svc.cluster.local
            - {name: DCORE_MEMORY, value: 1g}
            # Network volumes stall for longer than the default allows.
            - {name: DCORE_ELECTION_TIMEOUT, value: 2s}
            - {name: DCORE_LOG_FORMAT, value: json}
          ports:
            - {name: peers, containerPort: 7000, protocol: TCP}
            - {name: peers-udp, containerPort: 7000, protocol: UDP}
            - {name: admin, containerPort: 7100}
            - {name: etcd, containerPort: 2379}
          startupProbe:
            httpGet: {path: /health/startup, port: admin, scheme: HTTPS}
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 300
          livenessProbe:
            httpGet: {path: /health/live, port: admin, scheme: HTTPS}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /health/ready, port: admin, scheme: HTTPS}
            periodSeconds: 2
            # Longer than half of DCORE_ELECTION_TIMEOUT.
            timeoutSeconds: 5
            failureThreshold: 3
          lifecycle:
            preStop:
              exec:
                command: [/opt/dcore/bin/dcore, drain, --wait, --timeout, 60s, --data-dir, /data/agent]
          resources:
            # DCORE_MEMORY, and 256 MiB for a command such as the drain. Raise both together.
            requests: {cpu: 500m, memory: 1280Mi}
            limits: {memory: 1280Mi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: authority, mountPath: /authority, readOnly: true}
            # Netty and RocksDB load their native libraries from here.
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: authority
          secret:
            secretName: dcore-authority
            defaultMode: 288 # 0440
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 10Gi}
