package io.quorate.cli.local;

import io.quorate.cli.output.Screen;
import io.quorate.cli.output.Table;
import io.quorate.cli.output.Terminal;
import io.quorate.server.Server;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// A table of a cluster's nodes that is refreshed every second. Shown only on a terminal.
final class LiveTable {
  private static final int REFRESH_SECONDS = 1;

  /// A node whose state is shown.
  interface Source {
    Server.Summary summary() throws InterruptedException;
  }

  private final List<Source> nodes;
  private final Screen screen;
  private boolean ended;

  LiveTable(List<Source> nodes, PrintWriter out) {
    this.nodes = nodes;
    this.screen = new Screen(out);
  }

  /// Refreshes the table until the latch opens.
  void showUntil(CountDownLatch end) throws InterruptedException {
    if (!Terminal.isInteractive()) {
      end.await();
      return;
    }
    do {
      show();
    } while (!end.await(REFRESH_SECONDS, TimeUnit.SECONDS));
  }

  /// Stops refreshing the table. Once this returns, the table accesses no node any more, so the
  /// nodes can be stopped.
  synchronized void end() {
    ended = true;
  }

  synchronized void show() throws InterruptedException {
    if (ended) {
      return;
    }
    var table = new Table("NODE", "ROLE", "LEADER", "TERM", "DECIDED", "CLIENTS");
    for (var node : nodes) {
      var glance = node.summary();
      table.row(
          glance.name(),
          glance.role(),
          glance.leader().isEmpty() ? "-" : glance.leader(),
          glance.term(),
          glance.decided(),
          glance.clients());
    }
    screen.show(table.lines());
  }
}
