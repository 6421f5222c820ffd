# Runs a simulation campaign in 20 shards. Set the image and the variables: see docs/simulator/campaigns.md.
apiVersion: batch/v1
kind: Job
metadata:
  name: simulation
spec:
  completionMode: Indexed
  completions: 20
  parallelism: 20
  # A killed shard is retried. A shard that finds a failure is not, and the others keep running.
  backoffLimitPerIndex: 2
  podFailurePolicy:
    rules:
      - action: Ignore
        onPodConditions: [{type: DisruptionTarget, status: "True"}]
      - action: FailIndex
        onExitCodes: {operator: In, values: [1, 2]}
  template:
    spec:
      restartPolicy: Never
      enableServiceLinks: false
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: shard
          image: shop-simulation:1
          workingDir: /project
          command:
            - sh
            - -c
            - >-
              exec dcore sim run "$FILE" --class-path "$CLASS_PATH" $OPTIONS
              --shard "$JOB_COMPLETION_INDEX/$SHARDS" --json
              > "results/shard-$JOB_COMPLETION_INDEX.json"
          env:
            # If the file has several tests, choose one: ShopTest.java#NAME.
            - {name: FILE, value: src/test/java/shop/ShopTest.java}
            - {name: CLASS_PATH, value: "target/test-classes:target/classes:target/dependency/*"}
            - {name: OPTIONS, value: --for 30m}
            # Must equal `completions`.
            - {name: SHARDS, value: "20"}
          resources:
            # The heap and the number of concurrent runs follow the limits.
            limits: {cpu: "4", memory: 6Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: results, mountPath: /project/results}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: results
          # Needs the access mode ReadWriteMany.
          persistentVolumeClaim: {claimName: simulation-results}
        - name: tmp
          emptyDir: {}
