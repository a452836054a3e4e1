# docs/operations/kubernetes.md has the procedures that use these values.

# The number of nodes: 1, or 3 to 64. Change it with helm upgrade, not with kubectl scale. More than 9 turn on placement.
replicas: 3

# The defaults of tls.peers, antiAffinity and networkPolicy: safe, or legacy as before 0.9.0. A new release gets safe,
# and an upgrade keeps what is installed. A tool that only renders the chart, such as Argo CD, cannot see that.
defaults: ""

# The names of the objects begin with fullnameOverride, or else with RELEASE-nameOverride. Neither can change later.
nameOverride: ""
fullnameOverride: ""
# For all objects. The labels are also on all pods.
commonLabels: {}
commonAnnotations: {}

image:
  # The image of packaging/Dockerfile, in a registry of yours.
  repository: quorate
  # By default, the version of the chart.
  tag: ""
  pullPolicy: IfNotPresent
  # Names of secrets.
  pullSecrets: []

# Further flags of quorate server, such as {protocol: zab, quota-backend-bytes: 4GiB}. null removes a flag.
flags: {}
# The JVM's compiler: optimizing or quick. With quick, a light load takes less CPU time, but the highest rate is lower,
# and snapshots are slower. See docs/operations/production.md.
compiler: optimizing
# Further environment variables of the nodes, such as QUORATE_JAVA_OPTS, as in a container's env.
env: []
envFrom: []

# Ports at which etcd's clients reach a group without naming it, such as [{port: 2479, group: events}]. They use the
# same TLS as the client port. Create each group with quorate group create.
groupPorts: []

# Ports for ZooKeeper's clients, such as [{port: 2181, group: solr}]. Create each group with quorate group create.
# tls: true uses the certificates below. With authentication, user: NAME is the user of clients without a certificate.
# All tenants can share a port without a group, as in {port: 2281, tls: true}. It needs tls.clientSecret.
zookeeper: []
# Lets the clients of these ports log in with SASL. Further settings, such as zookeeper-require-sasl, belong in flags.
zookeeperSasl:
  # A secret with ZooKeeper's JAAS file in the key jaas.conf. All its keys, such as a keytab, become files in /sasl.
  secret: ""
  # Whether the clients use Kerberos. The secret then needs the key krb5.conf.
  kerberos: false

# The volume of each node. It needs twice the quotas of its groups. The manual explains how to enlarge it later.
storage:
  size: 10Gi
  # By default, the default class of the cluster.
  className: ""
  annotations: {}

# The Service for clients. It also takes clusterIP, externalTrafficPolicy, loadBalancerClass, loadBalancerSourceRanges,
# ipFamilies, ipFamilyPolicy and trafficDistribution.
service:
  type: ClusterIP
  labels: {}
  annotations: {}

# Each secret has the keys tls.crt, tls.key and ca.crt, and may have a revocation list in ca.crl.
tls:
  # The certificate that nodes show to clients. Without it, clients connect in plain text.
  serverSecret: ""
  # The certificate of the chart's jobs, and of kubectl exec. With it, every client needs a certificate from the CA in serverSecret.
  clientSecret: ""
  # The certificate that nodes show to each other. By default, the chart generates one.
  peerSecret: ""
  # TLS between the nodes: none, optional, preferred or required. An upgrade can change it by one step.
  # By default it is required, but none with the legacy defaults and without peerSecret.
  peers: ""

auth:
  # A secret with the key "password". The chart's jobs and kubectl exec log in with it as root.
  rootPasswordSecret: ""

backup:
  # A PersistentVolumeClaim that only this release writes to. Without it, there are no backups.
  claim: ""
  # In UTC.
  schedule: "17 3 * * *"
  # The number of backups to keep. Those of an earlier installation are never deleted.
  keep: 7
  timeoutSeconds: 3600
  # Like jobs, for the pods of these backups.
  pod: {}

# A continuous backup, from which any moment can be restored.
archive:
  # A PersistentVolumeClaim. Without it, there is no continuous backup.
  claim: ""
  # The directory in that claim; by default, the name of the StatefulSet.
  directory: ""
  retention: 7d
  # An encrypted copy in object storage.
  upload:
    # Such as rclone:offsite:backups/production. Without it, there is no copy.
    location: ""
    # A secret whose keys become variables: QUORATE_BACKUP_PASSPHRASE, and the RCLONE_CONFIG_… of the remote.
    secret: ""
    # By default, archive.retention.
    retention: ""
  # A job that replays the newest generations, from the copy if there is one. The claim needs room for the data.
  verify:
    enabled: true
    # In UTC.
    schedule: "47 4 * * *"
    newest: 2
    maxAge: 10m
    timeoutSeconds: 72000
  # Like jobs, for the pods of this backup and of its verification.
  pod: {}

# Begins a new cluster from a backup. It needs replicas: 1.
restore:
  claim: ""
  # The name of the backup in that claim, or "latest".
  backup: latest
  # By default, the revisions continue above all earlier ones. A number adds that many instead, and 0 keeps them.
  # bumpRevision: 0
  # open-access restores the data of a cluster that only client certificates protected without tls.clientSecret.
  # accept: open-access

# Helm reports success only when the cluster has all its voters, and the backups work. It waits up to its --timeout.
verify:
  enabled: true

# Lets the jobs repair and verify list the pods of the namespace, delete the pods of the nodes, and write one ConfigMap
# and one secret of the release. The manual says what a release lacks without that.
rbac:
  create: true

# The service account of all other pods. They get no token, because they do not call the Kubernetes API.
serviceAccount:
  create: false
  # By default, the name of the StatefulSet if the chart creates the account, and else the namespace's default.
  name: ""
  annotations: {}

podDisruptionBudget:
  enabled: true

# At least 20. A terminating node first waits until the cluster can lose it, for up to 20 seconds less than this.
terminationGracePeriodSeconds: 120
# Overrides for the probes of the nodes, such as {failureThreshold: 600}.
startupProbe: {}
livenessProbe: {}
readinessProbe: {}

shrink:
  # How long an upgrade may take to drain and remove members. A removed node does not join again for twice this time.
  timeoutSeconds: 120

# Lets only the nodes reach the peer port.
networkPolicy:
  enabled: true
  # Who may reach the ports for clients, as in a NetworkPolicy's "from". By default, the pods of this namespace, but
  # everyone with the legacy defaults. [{namespaceSelector: {}}] admits all pods, and a load balancer needs an ipBlock.
  clients: []
  # The same for the metrics, which show the names of groups.
  metrics: []

monitoring:
  # These two need the Prometheus Operator.
  podMonitor: false
  alerts: false
  # A ConfigMap with the label grafana_dashboard.
  dashboard: false
  # Labels by which your Prometheus selects monitors and rules.
  labels: {}

# The JVM sizes its heap and the caches by the memory limit. Kubernetes also takes that limit as the request.
# A node needs at least 512Mi.
resources:
  requests: {cpu: 500m}
  limits: {memory: 2Gi}
# For the jobs and both backups.
jobResources:
  requests: {cpu: 100m}
  limits: {memory: 512Mi}

# required: never two nodes on one machine. preferred: only if there is no other machine.
# By default it is required, but preferred with the legacy defaults.
antiAffinity: ""
# From Kubernetes 1.35, each node gets the zone of its machine: the label topology.kubernetes.io/zone.
zones:
  # required: the numbers of pods in two zones differ by at most one. preferred: if possible. none: no rule.
  spread: preferred
  # For earlier versions of Kubernetes: a ConfigMap with the name of each machine as a key, and its zone as the value.
  configMap: ""
# These take the place of zones.spread.
topologySpreadConstraints: []
# For the nodes. A podAntiAffinity here takes the place of antiAffinity.
affinity: {}
extraInitContainers: []
extraContainers: []
extraVolumes: []
extraVolumeMounts: []

# The values from here to containerSecurityContext apply to all pods.
nodeSelector: {}
tolerations: []
priorityClassName: ""
runtimeClassName: ""
schedulerName: ""
dnsConfig: {}
hostAliases: []
podLabels: {}
podAnnotations: {}
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
# Overrides for the chart's own settings: a read-only root, no capabilities, and no privilege escalation.
containerSecurityContext: {}

# Overrides for the pods of the jobs and both backups, such as {podAnnotations: {sidecar.istio.io/inject: "false"}}.
# It takes the values that apply to all pods, and also resources, affinity, env, envFrom, extraVolumes and
# extraVolumeMounts. Labels and annotations are added, and the other values are replaced.
jobs: {}

# Further objects of the release. They may contain templates.
extraObjects: []

clusterDomain: cluster.local
