image: {repository: example/quorate, tag: "1.0", pullPolicy: Always, pullSecrets: [registry]}
flags: {protocol: zab, quota-backend-bytes: 8000000000, enable-grpc-gateway: false}
env: [{name: QUORATE_JAVA_OPTS, value: -Xmx1g}]
storage: {size: 1.5Ti, className: fast}
tls: {serverSecret: server}
backup: {claim: backups}
archive: {claim: archives, retention: 30d, upload: {location: "rclone:offsite:backups", secret: upload}}
networkPolicy:
  clients: [{namespaceSelector: {matchLabels: {team: shop}}}]
monitoring: {dashboard: true, labels: {release: prometheus}}
antiAffinity: required
topologySpreadConstraints:
  - maxSkew: 1
    topologyKey: topology.kubernetes.io/zone
    whenUnsatisfiable: DoNotSchedule
    labelSelector: {matchLabels: {app.kubernetes.io/component: node}}
nodeSelector: {disk: ssd}
tolerations: [{key: dedicated, operator: Exists}]
priorityClassName: high
podAnnotations: {prometheus.io/port: "2381"}
zookeeper: [{port: 2181, group: solr}, {port: 2281, group: hdfs, tls: true, user: "hdfs, prod"}]
zookeeperSasl: {secret: sasl, kerberos: true}
groupPorts: [{port: 2479, group: events}]
zones: {configMap: zones}
commonLabels: {team: shop}
commonAnnotations: {owner: shop}
podLabels: {tier: data}
service: {type: LoadBalancer, annotations: {internal: "true"}, loadBalancerSourceRanges: [192.0.2.0/24]}
serviceAccount: {create: true, annotations: {role: backups}}
affinity:
  nodeAffinity:
    preferredDuringSchedulingIgnoredDuringExecution:
      - {weight: 1, preference: {matchExpressions: [{key: disk, operator: Exists}]}}
schedulerName: other
runtimeClassName: sandboxed
dnsConfig: {options: [{name: ndots, value: "2"}]}
hostAliases: [{ip: 192.0.2.1, hostnames: [kdc]}]
containerSecurityContext: {runAsUser: 1234}
envFrom: [{configMapRef: {name: settings}}]
extraVolumes: [{name: audit, emptyDir: {}}]
extraVolumeMounts: [{name: audit, mountPath: /audit}]
extraInitContainers: [{name: first, image: example/first}]
extraContainers: [{name: sidecar, image: example/sidecar}]
startupProbe: {failureThreshold: 600}
terminationGracePeriodSeconds: 300
jobs: {podAnnotations: {sidecar.istio.io/inject: "false"}, tolerations: []}
extraObjects:
  - {apiVersion: v1, kind: ConfigMap, metadata: {name: "{{ .Release.Name }}-extra"}}
