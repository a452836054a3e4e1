package io.quorate.system.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import io.quorate.server.config.Version;
import io.quorate.system.Built;
import io.quorate.system.Cluster;
import io.quorate.system.Programs;
import java.io.IOException;

/// A pod in which etcd's client writes and watches through the Service: `compat/etcd/load`.
final class Load {
  interface Action {
    void run() throws Exception;
  }

  private final Namespace namespace;
  private final String command;

  /// @param isSecured whether the client has root's certificate, and also logs in as `app`
  Load(Namespace namespace, boolean isSecured) throws IOException, InterruptedException {
    this.namespace = namespace;
    var find = new ProcessBuilder(Built.ROOT.resolve("compat/etcd/find").toString(), "load");
    var program = Cluster.run(find, Programs.INSTALL_TIME).success();
    namespace.run(
        """
        kubectl create -f - <<END
        apiVersion: v1
        kind: Pod
        metadata: {name: load}
        spec:
          enableServiceLinks: false
          terminationGracePeriodSeconds: 1
          securityContext: {runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
          volumes: [{name: tls, secret: {secretName: quorate-root, optional: true}}]
          containers:
            - name: load
              image: %s:%s
              imagePullPolicy: IfNotPresent
              command: [sleep, infinity]
              securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
              volumeMounts: [{name: tls, mountPath: /tls}]
        END
        kubectl wait --for condition=Ready --timeout %ss pod/load
        kubectl exec -i load -- sh -c 'cat >/tmp/load && chmod +x /tmp/load' <'%s'
        """
            .formatted(Namespace.IMAGE, Version.QUORATE, Terminal.LONG_WAIT.toSeconds(), program));
    var login =
        "ETCDCTL_CACERT=/tls/ca.crt ETCDCTL_CERT=/tls/tls.crt ETCDCTL_KEY=/tls/tls.key"
            + " ETCDCTL_USER=app ETCDCTL_PASSWORD=secret";
    command =
        "%s /tmp/load %s://quorate.%s.svc.cluster.local:2379"
            .formatted(isSecured ? login : "", isSecured ? "https" : "http", namespace.name);
  }

  /// Runs an action under load. No call may fail.
  void expectNoFailure(String name, Action action) throws Exception {
    assertThat(failuresDuring(name, action)).as("failed calls: %s", name).isZero();
  }

  /// Runs an action under load. No acknowledged put and no event may be lost.
  ///
  /// @return the number of failed calls
  int failuresDuring(String name, Action action) throws Exception {
    namespace.run(
        "kubectl exec load -- sh -c '%s load/%s/ >/tmp/counts 2>/tmp/log & echo $! >/tmp/pid'"
            .formatted(command, name));
    namespace.await("kubectl exec load -- grep writing /tmp/log");
    action.run();
    namespace.run("kubectl exec load -- sh -c 'kill $(cat /tmp/pid)'");
    namespace.await("kubectl exec load -- sh -c '! test -e /proc/$(cat /tmp/pid)/exe'");
    var log = namespace.run("kubectl exec load -- cat /tmp/log");
    var text = namespace.run("kubectl exec load -- cat /tmp/counts");
    System.out.println(name + ": " + text);
    assertThat(text).as(log).isNotEmpty();
    var counts = JsonParser.parseString(text).getAsJsonObject();
    assertThat(counts.get("acknowledged").getAsInt()).isGreaterThan(100);
    assertThat(text).contains("\"lost\":0,", "\"missedEvents\":0,", "\"unorderedEvents\":0,");
    return counts.get("failed").getAsInt();
  }
}
