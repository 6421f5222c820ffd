apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: dcore-backups
  labels:
    app.kubernetes.io/name: dcore
spec:
  # A restore mounts it with each agent's volume. If the default class is tied to a zone or a node,
  # set storageClassName to one that all nodes can mount.
  accessModes: [ReadWriteOnce]
  resources:
    requests: {storage: 20Gi}
---
# A backup every six hours, kept for a week. It needs the secret dcore-backup: see docs/operation/install.md.
apiVersion: batch/v1
kind: CronJob
metadata:
  name: dcore-backup
  labels:
    app.kubernetes.io/name: dcore
spec:
  schedule: "17 */6 * * *"
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 3
      activeDeadlineSeconds: 7200
      template:
        metadata:
          labels:
            app.kubernetes.io/name: dcore
            app.kubernetes.io/component: backup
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
            - name: backup
              image: dcore:0.8.0
              command:
                - /opt/dcore/bin/dcore
                - backup
                - /backups
                - --keep=28
                - --agent=https://dcore:7100
                - --authority=/authority/authority.pem
                - --token-file=/token/token
              resources:
                requests: {cpu: 100m, memory: 512Mi}
                limits: {memory: 512Mi}
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities: {drop: [ALL]}
              volumeMounts:
                - {name: backups, mountPath: /backups}
                - {name: authority, mountPath: /authority, readOnly: true}
                - {name: token, mountPath: /token, readOnly: true}
                - {name: tmp, mountPath: /tmp}
          volumes:
            - name: backups
              persistentVolumeClaim: {claimName: dcore-backups}
            # Only the CA's certificate, not its key.
            - name: authority
              secret:
                secretName: dcore-authority
                items: [{key: authority.pem, path: authority.pem}]
            - name: token
              secret:
                secretName: dcore-backup
                defaultMode: 288 # 0440
            - name: tmp
              emptyDir: {}
