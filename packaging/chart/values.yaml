# docs/operations/kubernetes.md explains these values.

# The number of nodes: 1, or 3 to 64. Change it with helm upgrade, not with kubectl scale. More than 9 turn on placement.
replicas: 3

image:
  # The image of packaging/Dockerfile, in a registry of yours.
  repository: quorate
  # By default, the version of the chart.
  tag: ""
  pullPolicy: IfNotPresent
  # Names of secrets.
  pullSecrets: []

# Further flags of quorate server, such as {protocol: zab, quota-backend-bytes: 8GiB}.
flags: {}
# Further environment variables of the nodes, such as QUORATE_JAVA_OPTS, as in a container's env.
env: []

# Ports at which etcd's clients reach a group without naming it, such as [{port: 2479, group: events}]. They use the
# same TLS as the client port. Create each group with quorate group create.
groupPorts: []

# Ports for ZooKeeper's clients, such as [{port: 2181, group: solr}]. Create each group with quorate group create.
# tls: true uses the certificates below. With authentication, user: NAME is the user of clients without a certificate.
zookeeper: []
# Lets the clients of these ports log in with SASL. Further settings, such as zookeeper-require-sasl, belong in flags.
zookeeperSasl:
  # A secret with ZooKeeper's JAAS file in the key jaas.conf. All its keys, such as a keytab, become files in /sasl.
  secret: ""
  # Whether the clients use Kerberos. The secret then needs the key krb5.conf.
  kerberos: false

# The volume of each node. Kubernetes does not allow changes after the installation.
storage:
  size: 10Gi
  # By default, the default class of the cluster.
  className: ""

# Each secret has the keys tls.crt, tls.key and ca.crt.
tls:
  # The certificate that nodes show to clients. Without it, clients connect in plain text.
  serverSecret: ""
  # The certificate of the chart's jobs. With it, every client needs a certificate from the CA in serverSecret.
  clientSecret: ""
  # The certificate that nodes show to each other. It cannot be turned on or off after the installation.
  peerSecret: ""

auth:
  # A secret with the key "password". The chart's jobs log in with it as root.
  rootPasswordSecret: ""

backup:
  # A PersistentVolumeClaim that only this release writes to. Without it, there are no backups.
  claim: ""
  # In UTC.
  schedule: "17 3 * * *"
  # The number of backups to keep.
  keep: 7
  timeoutSeconds: 3600

# A continuous backup, from which any moment can be restored.
archive:
  # A PersistentVolumeClaim. The archive is the directory with the name of the StatefulSet. Without it, there is none.
  claim: ""
  retention: 7d

# Begins a new cluster from a backup. It needs replicas: 1.
restore:
  claim: ""
  # The name of the backup in that claim, or "latest".
  backup: latest

shrink:
  # How long an upgrade may take to drain and remove members. A removed node does not join again for twice this time.
  timeoutSeconds: 120

# Lets only the nodes reach the peer port.
networkPolicy:
  enabled: true
  # Who may reach the ports for clients, as in a NetworkPolicy's "from". By default, everyone.
  clients: []

monitoring:
  # These two need the Prometheus Operator.
  podMonitor: false
  alerts: false
  # A ConfigMap with the label grafana_dashboard.
  dashboard: false
  # Labels by which your Prometheus selects monitors and rules.
  labels: {}

# The JVM sizes its heap and the caches by the memory limit. Kubernetes also takes that limit as the request.
resources:
  requests: {cpu: 500m}
  limits: {memory: 2Gi}
jobResources:
  requests: {cpu: 100m}
  limits: {memory: 512Mi}

# required: never two nodes on one machine. preferred: only if there is no other machine.
antiAffinity: preferred
# From Kubernetes 1.35, each node gets the zone of its machine: the label topology.kubernetes.io/zone.
zones:
  # required: the numbers of pods in two zones differ by at most one. preferred: if possible. none: no rule.
  spread: preferred
  # For earlier versions of Kubernetes: a ConfigMap with the name of each machine as a key, and its zone as the value.
  configMap: ""
# These take the place of zones.spread.
topologySpreadConstraints: []
nodeSelector: {}
tolerations: []
priorityClassName: ""
podAnnotations: {}
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}

clusterDomain: cluster.local
