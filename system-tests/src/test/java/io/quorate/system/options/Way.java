package io.quorate.system.options;

import io.quorate.client.GroupOptions;
import io.quorate.system.LocalNodes;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// The ways in which a group gets its options.
enum Way {
  GROUP_CREATE,
  GROUP_SET,
  CREATE,
  CONFIGURE;

  /// The name of the group that this way makes.
  String group() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /// Creates the group, and gives it options.
  ///
  /// @param arguments the same options for a command
  void make(LocalNodes nodes, GroupOptions options, String... arguments) {
    if (this == GROUP_SET || this == CONFIGURE) {
      nodes.client(1).groups().create(group());
    }
    switch (this) {
      case GROUP_CREATE -> run(nodes, "create", arguments);
      case GROUP_SET -> run(nodes, "set", arguments);
      case CREATE -> nodes.client(1).groups().create(group(), "", options);
      case CONFIGURE -> nodes.client(1).groups().configure(group(), options);
    }
  }

  private void run(LocalNodes nodes, String command, String... arguments) {
    var all = new ArrayList<>(List.of("group", command, group()));
    all.addAll(List.of(arguments));
    nodes.command(all.toArray(String[]::new));
  }
}
