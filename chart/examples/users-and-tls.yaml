# Users from a Secret, and mutual TLS for clients and nodes with certificates from cert-manager
# Make the Secret first. It also has the users of the pods themselves. admin may load backups:
# `rqchart users app=execute,query,status admin=all -n NAMESPACE -o - | kubectl create -f -`
auth:
  existingSecret: rqlite-users
tls:
  client:
    issuer: { name: internal, kind: ClusterIssuer }
    mutual: true
  node:
    issuer: { name: internal, kind: ClusterIssuer }
    # The issuer also signs the certificates of clients. Only one with this name opens the Raft port.
    commonName: rqlite-node
