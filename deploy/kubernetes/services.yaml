# The agents find each other through this name. It must list those that are not ready, because an
# agent becomes ready only after it has joined the others.
apiVersion: v1
kind: Service
metadata:
  name: dcore-peers
  labels:
    app.kubernetes.io/name: dcore
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: dcore
    app.kubernetes.io/component: agent
  ports:
    - {name: peers, port: 7000, protocol: TCP}
    - {name: peers-udp, port: 7000, protocol: UDP}
---
# Clients reach a ready agent at https://dcore:7100, and etcd's clients at https://dcore:2379.
apiVersion: v1
kind: Service
metadata:
  name: dcore
  labels:
    app.kubernetes.io/name: dcore
spec:
  selector:
    app.kubernetes.io/name: dcore
    app.kubernetes.io/component: agent
  ports:
    - {name: admin, port: 7100, targetPort: admin}
    - {name: etcd, port: 2379, targetPort: etcd}
