package io.quorate.system.tls;

import static io.quorate.system.tls.ApiServer.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.disk.Directories;
import io.quorate.system.Cluster;
import io.quorate.system.Programs;
import io.quorate.system.backup.RunningBackup;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Follows "Undo a wrong delete" of the manual under a real kube-apiserver, with kubeadm's
/// certificates.
@Tag(Programs.TAG)
class KubernetesBackupIT {
  private static final String FACTS = "--output=jsonpath={.items[*].metadata.uid} {.items[*].data}";

  private final Path directory = Path.of("target", "it", "kubernetes-backup").toAbsolutePath();

  @Test
  @Timeout(1_800)
  void deletedObjectsComeBack() throws Exception {
    var programs = ApiServer.programs();
    var archive = directory.resolve("archive");
    try (var cluster = Cluster.of(1, "kubernetes-backup")) {
      var machine = new Kubeadm(programs, directory, List.of());
      cluster.startWith(1, machine.flags("etcd"));
      cluster.awaitReady(1);
      String before;
      try (var api = new ApiServer(programs, machine, directory);
          var backup = new RunningBackup(archive, machine.clientOptions())) {
        api.start(machine.clientUrl());
        backup.awaitMark();
        api.kubectl("create", "configmap", "colors", "--from-literal=sky=blue");
        api.kubectl("create", "configmap", "sizes", "--from-literal=cup=small");
        before = api.kubectl("get", "configmap", FACTS);
        var delete = Cluster.quorate("del", "--prefix", "/registry/configmaps/");
        delete.addAll(machine.clientOptions());
        Cluster.run(delete).success();
        eventually(() -> assertThat(api.kubectl("get", "configmap", FACTS)).doesNotContain("blue"));
        backup.awaitMark();
      }

      var changes =
          RunningBackup.command(
                  "changes",
                  archive,
                  "--prefix",
                  "/registry/configmaps/",
                  "--deletes",
                  "--since",
                  "1h")
              .success();
      var moment = changes.replaceFirst("(?s).*--group default --moment (\\S+),.*", "$1");
      var file = directory.resolve("before-delete.db");
      RunningBackup.command("extract", archive, file, "--group", "default", "--moment", moment)
          .success();
      cluster.wipe(1);
      Directories.delete(machine.data());
      Cluster.run(machine.restore(file.toString(), "--initial-cluster-token=restored")).success();
      cluster.startWith(1, machine.flags("etcd"));
      cluster.awaitReady(1);

      try (var api = new ApiServer(programs, machine, directory)) {
        api.start(machine.clientUrl());
        assertThat(api.kubectl("get", "configmap", FACTS))
            .contains("blue", "small")
            .isEqualTo(before);
        api.kubectl("create", "configmap", "afterwards");
      }
    }
  }
}
