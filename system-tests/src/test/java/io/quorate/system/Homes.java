package io.quorate.system;

import static io.quorate.test.Patience.PATIENCE;

import io.quorate.client.GroupOptions;
import io.quorate.client.QuorateClient;

/// Sets up a cluster with authentication, in which each user owns the group `home-NAME`.
public final class Homes {
  /// The password of all users, including root.
  public static final String PASSWORD = "secret";

  private Homes() {}

  public static void create(Cluster cluster, String... owners) {
    try (var anybody = cluster.connect()) {
      anybody.auth().addUser("root", PASSWORD);
      anybody.auth().grantRole("root", "root");
      anybody.auth().enable();
    }
    try (var root = connect(cluster, "root")) {
      for (var owner : owners) {
        root.auth().addUser(owner, PASSWORD);
        root.groups().create("home-" + owner, "", GroupOptions.NONE.owner(owner));
      }
    }
  }

  public static QuorateClient connect(Cluster cluster, String user) {
    return QuorateClient.builder()
        .endpoints(cluster.runningEndpoints())
        .user(user, PASSWORD)
        .retryFor(PATIENCE)
        .build();
  }
}
