image: {repository: example/quorate, tag: "1.0", pullPolicy: Always, pullSecrets: [registry]}
flags: {protocol: zab, quota-backend-bytes: 8000000000, enable-grpc-gateway: false}
env: [{name: QUORATE_JAVA_OPTS, value: -Xmx1g}]
storage: {size: 1.5Ti, className: fast}
tls: {serverSecret: server}
backup: {claim: backups}
archive: {claim: archives, retention: 30d}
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
