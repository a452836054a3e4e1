package io.quorate.system.kubernetes;

import static io.quorate.test.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import io.quorate.server.local.NodeProcess;
import io.quorate.server.tls.CertificateDirectory;
import io.quorate.system.Cluster;
import io.quorate.system.Cluster.Ran;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;

/// A real kube-apiserver with its controllers, and one namespace that enforces the restricted pod
/// security standard.
///
/// It must run on a [io.quorate.system.PrivateNetwork], which has the ports free and ends the
/// processes.
final class ControlPlane {
  static final String NAMESPACE = "shop";

  private static final Duration PROGRAM_TIME = PATIENCE.multipliedBy(6);

  private final Path programs;
  private final Path directory;
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  /// @param programs the directory of Kubernetes's programs and of helm
  ControlPlane(Path programs, Path directory) throws Exception {
    this.programs = programs;
    this.directory = directory;
    var pki = CertificateDirectory.open(directory.resolve("pki"));
    var end = Instant.now().plus(Duration.ofDays(1));
    pki.addNode("api", List.of(), end);
    pki.addClient("admin", end);
    Files.writeString(directory.resolve("kubeconfig"), kubeconfig());
    var store = Cluster.of(1, directory.getFileName() + "/store").startAll();
    start(
        "kube-apiserver",
        "--etcd-servers=http://" + store.endpoint(1),
        "--bind-address=127.0.0.1",
        "--feature-gates=PodTopologyLabelsAdmission=true", // the default from version 1.35
        "--advertise-address=10.0.0.254",
        "--service-cluster-ip-range=10.96.0.0/24",
        "--tls-cert-file=" + pki.certificate("api"),
        "--tls-private-key-file=" + pki.key("api"),
        "--client-ca-file=" + pki.certificate(CertificateDirectory.CA),
        "--service-account-issuer=https://127.0.0.1",
        "--service-account-key-file=" + pki.certificate("api"),
        "--service-account-signing-key-file=" + pki.key("api"));
    eventually(() -> kubectl("get", "--raw=/readyz"));
    start(
        "kube-controller-manager",
        config(),
        "--leader-elect=false",
        "--secure-port=0",
        "--controllers=statefulset,job,cronjob,disruption,garbagecollector,serviceaccount,pvc-protection");
    start("kubectl", config(), "--cache-dir=" + directory.resolve("cache"), "proxy");
    kubectl("create", "namespace", NAMESPACE);
    kubectl("label", "namespace", NAMESPACE, "pod-security.kubernetes.io/enforce=restricted");
    eventually(() -> assertThat(find("serviceaccounts/default")).isPresent());
  }

  private static String kubeconfig() {
    return """
    apiVersion: v1
    kind: Config
    current-context: test
    contexts: [{name: test, context: {cluster: test, user: admin, namespace: %s}}]
    clusters: [{name: test, cluster: {server: "https://127.0.0.1:6443", certificate-authority: pki/ca.crt}}]
    users: [{name: admin, user: {client-certificate: pki/admin.crt, client-key: pki/admin.key}}]
    """
        .formatted(NAMESPACE);
  }

  private String config() {
    return "--kubeconfig=" + directory.resolve("kubeconfig");
  }

  /// A command line that sees neither the variables nor the home directory of the user.
  private List<String> isolated(String program) {
    return new ArrayList<>(
        List.of("env", "-i", "HOME=" + directory, programs.resolve(program).toString()));
  }

  private void start(String program, String... flags) throws IOException {
    new NodeProcess(directory.resolve(program + ".log")).start(isolated(program), List.of(flags));
  }

  /// Runs helm or kubectl against this control plane.
  Ran run(String program, List<String> arguments) throws IOException, InterruptedException {
    var command = isolated(program);
    command.add(config());
    command.addAll(arguments);
    return Cluster.run(new ProcessBuilder(command), PROGRAM_TIME);
  }

  String kubectl(String... arguments) throws IOException, InterruptedException {
    return run("kubectl", List.of(arguments)).success();
  }

  /// @param path such as `secrets/tls`
  Optional<Resource> find(String path) throws IOException, InterruptedException {
    return send(request(path).build());
  }

  /// @param kind such as `pods`
  List<Resource> list(String kind) throws IOException, InterruptedException {
    return find(kind).orElseThrow().list("items");
  }

  /// Has no effect if the pod was deleted or replaced.
  void setStatus(Resource pod, String status) throws IOException, InterruptedException {
    var patch = "{\"metadata\": {\"uid\": \"%s\"}, \"status\": %s}".formatted(pod.uid(), status);
    var _ =
        send(
            request("pods/%s/status".formatted(pod.name()))
                .header("Content-Type", "application/merge-patch+json")
                .method("PATCH", HttpRequest.BodyPublishers.ofString(patch))
                .build());
  }

  /// Assigns a pod to a machine, as the scheduler does.
  void bind(Resource pod, String machine) throws IOException, InterruptedException {
    var binding =
        """
        {"apiVersion": "v1", "kind": "Binding", "metadata": {"name": "%s"},
         "target": {"kind": "Node", "name": "%s"}}
        """
            .formatted(pod.name(), machine);
    var _ =
        send(
            request("pods/%s/binding".formatted(pod.name()))
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(binding))
                .build());
  }

  /// Ends the deletion of a pod that has a machine, as its kubelet does.
  void confirmDeletion(Resource pod) throws IOException, InterruptedException {
    var _ = send(request("pods/%s?gracePeriodSeconds=0".formatted(pod.name())).DELETE().build());
  }

  void apply(String manifest) throws IOException, InterruptedException {
    kubectl(
        "apply", "-f", Files.writeString(directory.resolve("applied.yaml"), manifest).toString());
  }

  private static HttpRequest.Builder request(String path) {
    var url = "http://127.0.0.1:8001/api/v1/namespaces/%s/%s".formatted(NAMESPACE, path);
    return HttpRequest.newBuilder(URI.create(url));
  }

  private Optional<Resource> send(HttpRequest request) throws IOException, InterruptedException {
    var response = http.send(request, HttpResponse.BodyHandlers.ofString());
    if (response.statusCode() == 200 || response.statusCode() == 201) {
      return Optional.of(new Resource(JsonParser.parseString(response.body())));
    } else if (response.statusCode() == 404 || response.body().contains("metadata.uid")) {
      return Optional.empty();
    }
    throw new IOException("%s: %s".formatted(request, response.body()));
  }

  static void eventually(ThrowingRunnable check) {
    Awaitility.await()
        .atMost(PATIENCE.multipliedBy(3))
        .pollInterval(Duration.ofSeconds(1))
        .ignoreExceptionsInstanceOf(IOException.class)
        .untilAsserted(check);
  }
}
