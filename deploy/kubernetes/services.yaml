# Gives each member a name, for example sexton-1.sexton-peers.sexton.svc. Addresses of members that are not
# ready are published too: a member is ready only when there is a leader, and the members can elect one only
# when they find each other. The leader must also reach a new member, which is not ready until it has a vote.
apiVersion: v1
kind: Service
metadata:
  name: sexton-peers
  labels:
    app.kubernetes.io/name: sexton
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: sexton
  ports:
    - name: grpc
      port: 7401
      targetPort: grpc
      appProtocol: https
---
# The address for clients: any ready member accepts any call. A client then follows the leader by the names
# that the members advertise, so it must run where these names resolve, which is inside the Kubernetes cluster.
apiVersion: v1
kind: Service
metadata:
  name: sexton
  labels:
    app.kubernetes.io/name: sexton
spec:
  selector:
    app.kubernetes.io/name: sexton
  ports:
    - name: grpc
      port: 7401
      targetPort: grpc
      appProtocol: https
    - name: http
      port: 7411
      targetPort: http
