# Restores a backup into the volume of one stopped agent. Replace AGENT and FILE: see docs/operation/install.md.
apiVersion: batch/v1
kind: Job
metadata:
  name: restore-AGENT
  labels:
    app.kubernetes.io/name: dcore
spec:
  backoffLimit: 0
  template:
    metadata:
      labels:
        app.kubernetes.io/name: dcore
        app.kubernetes.io/component: restore
    spec:
      restartPolicy: Never
      enableServiceLinks: false
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: restore
          image: dcore:0.8.0
          command:
            - /opt/dcore/bin/dcore
            - restore
            - /backups/FILE
            - --data-dir=/data/agent
            # The voters of the restored store, as in DCORE_VOTERS.
            - --members=dcore-0,dcore-1,dcore-2
          resources:
            # As much as an agent has.
            requests: {cpu: 500m, memory: 1280Mi}
            limits: {memory: 1280Mi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: backups, mountPath: /backups, readOnly: true}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: data
          persistentVolumeClaim: {claimName: data-AGENT}
        - name: backups
          persistentVolumeClaim: {claimName: dcore-backups}
        - name: tmp
          emptyDir: {}
