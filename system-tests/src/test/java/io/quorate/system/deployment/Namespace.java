package io.quorate.system.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.Built;
import io.quorate.system.Page;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Objects;
import java.util.UUID;

/// A terminal whose current namespace is new, and enforces the restricted pod security standard.
/// The cluster is that of `KUBECONFIG`, or else the [Rig]. Closing it deletes the namespace.
final class Namespace extends Terminal implements AutoCloseable {
  static final String IMAGE =
      Objects.requireNonNullElse(System.getenv("QUORATE_TEST_IMAGE"), "quorate");

  /// Selects the pods of the nodes in a command of kubectl.
  static final String NODES = "--selector app.kubernetes.io/component=node";

  final String name = "quorate-test-" + UUID.randomUUID().toString().substring(0, 8);

  private Namespace(String test, List<String> runner) throws IOException, InterruptedException {
    super(test, runner);
    Files.createSymbolicLink(directory.resolve("packaging"), Built.ROOT.resolve("packaging"));
    // Five nodes must fit on one host with two cores, and a busy host needs more than Helm's five
    // minutes.
    remember(
        """
        cd '%s'
        kubectl() { command kubectl --namespace %s "$@"; }
        helm() {
          case $1 in
            install) set -- "$@" --set image.repository=%s,resources.requests.cpu=100m,antiAffinity=preferred ;;
          esac
          case $1 in
            install | upgrade | rollback | test) set -- "$1" --timeout %ss "${@:2}" ;;
          esac
          command helm --namespace %2$s "$@"
        }
        quorate() { QUORATE_LIB='%s' packaging/bin/quorate "$@"; }
        """
            .formatted(directory, name, IMAGE, LONG_WAIT.toSeconds(), Built.LIB));
    run("kubectl create namespace " + name);
    run("kubectl label namespace %s pod-security.kubernetes.io/enforce=restricted".formatted(name));
    await("kubectl get serviceaccount default");
  }

  static boolean isOnRig() {
    return Objects.requireNonNullElse(System.getenv("KUBECONFIG"), "").isEmpty();
  }

  static Namespace create(String test) throws IOException, InterruptedException {
    if (!isOnRig()) {
      return new Namespace(test, List.of());
    }
    Rig.start();
    return new Namespace(test, Rig.line("client"));
  }

  /// The manual's block of commands that contains a text, for this namespace.
  String manual(String text) throws IOException {
    return Page.KUBERNETES
        .block(text)
        .replaceAll("(?m)^docker .*\n", "")
        .replace("REGISTRY/quorate", IMAGE)
        .replace("shop", name);
  }

  /// Runs that block.
  String follow(String text) throws IOException, InterruptedException {
    return run(manual(text));
  }

  /// Follows the manual, and types the password `PASSWORD`.
  String enableAuthentication() throws IOException, InterruptedException {
    return run(
        manual("auth enable").replace("kubectl exec -it", "echo PASSWORD | kubectl exec -i"));
  }

  void install(String values) throws IOException, InterruptedException {
    run("helm install quorate packaging/chart --wait --set '%s'".formatted(values));
  }

  void upgrade(String values) throws IOException, InterruptedException {
    run("helm upgrade quorate packaging/chart --reuse-values --wait --set '%s'".formatted(values));
  }

  /// Runs a command of Helm that must fail.
  ///
  /// @return all that it has printed
  String refused(String command) throws IOException, InterruptedException {
    var ran = attempt(command);
    assertThat(ran.exit()).as(ran.out()).isNotZero();
    return ran.out() + ran.err();
  }

  void createClaim(String claim) throws IOException, InterruptedException {
    run(
        """
        kubectl create -f - <<END
        {"apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": {"name": "%s"},
         "spec": {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "5Gi"}}}}
        END
        """
            .formatted(claim));
  }

  /// Runs `quorate` in a pod.
  String quorate(String pod, String arguments) throws IOException, InterruptedException {
    return run("kubectl exec %s -- quorate %s --timeout 30".formatted(pod, arguments));
  }

  /// The uids of the nodes' pods, which change when a pod is replaced.
  List<String> nodePods() throws IOException, InterruptedException {
    return podUids(NODES);
  }

  private List<String> podUids(String selection) throws IOException, InterruptedException {
    return run("kubectl get pods %s --no-headers -o custom-columns=:metadata.uid"
            .formatted(selection))
        .lines()
        .toList();
  }

  /// Deletes pods, and waits until their uids are gone. kubectl's own wait can hang if the
  /// StatefulSet quickly creates a new pod with the same name.
  ///
  /// @param selection names of pods, or a selector
  /// @param options of `kubectl delete`
  void deletePods(String selection, String... options) throws IOException, InterruptedException {
    var uids = podUids(selection);
    assertThat(uids).as(selection).isNotEmpty();
    run("kubectl delete pods %s --wait=false %s".formatted(selection, String.join(" ", options)));
    await(
        """
        uids=$(kubectl get pods -o custom-columns=:metadata.uid)
        ! grep -E '%s' <<<"$uids"
        """
            .formatted(String.join("|", uids)));
  }

  /// Leaves the pods' states and logs in the transcript. It kills the pods, because otherwise the
  /// nodes would wait for each other.
  @Override
  public void close() throws IOException {
    try {
      attempt(
          """
          kubectl get pods -o wide
          for pod in $(kubectl get pods -o name); do kubectl logs --prefix --tail 60 $pod || true; done
          """);
      // Otherwise the pods would get their usual grace period, and wait for each other.
      attempt("kubectl delete statefulset,deployment,cronjob,job --all --cascade=orphan");
      attempt("kubectl delete pods --all --grace-period=1");
      run("kubectl delete namespace " + name);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
