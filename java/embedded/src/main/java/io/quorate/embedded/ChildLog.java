package io.quorate.embedded;

import java.io.BufferedReader;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Passes the log of [Host] to this program's SLF4J, with the same loggers and levels.
final class ChildLog {
  private static final Pattern ENTRY = Pattern.compile("(DEBUG|INFO|WARN|ERROR) (\\S+) - (.*)");
  private static final int KEPT_LINES = 20;
  private static final int DRAIN_MILLIS = 2_000;

  private final Deque<String> last = new ArrayDeque<>();
  private final Thread reader;

  // The logger and the level of the latest entry. The lines of a stack trace reuse them, because
  // they name none.
  private Logger logger = LoggerFactory.getLogger(ChildLog.class);
  private String level = "WARN";

  private ChildLog(BufferedReader lines) {
    reader = new Thread(() -> read(lines), "quorate-child-log");
  }

  /// Starts a thread that reads and forwards the child's log lines until they end.
  static ChildLog follow(BufferedReader lines) {
    var log = new ChildLog(lines);
    log.reader.setDaemon(true);
    log.reader.start();
    return log;
  }

  private void read(BufferedReader lines) {
    try (lines) {
      for (var line = lines.readLine(); line != null; line = lines.readLine()) {
        keep(line);
        pass(line);
      }
    } catch (IOException e) {
      logger.debug("the log of the nodes has ended", e);
    }
  }

  private synchronized void keep(String line) {
    if (last.size() == KEPT_LINES) {
      last.removeFirst();
    }
    last.addLast(line);
  }

  private void pass(String line) {
    var entry = ENTRY.matcher(line);
    var text = line;
    if (entry.matches()) {
      level = entry.group(1);
      logger = LoggerFactory.getLogger(entry.group(2));
      text = entry.group(3);
    }
    switch (level) {
      case "DEBUG" -> logger.debug(text);
      case "INFO" -> logger.info(text);
      case "WARN" -> logger.warn(text);
      default -> logger.error(text);
    }
  }

  /// Returns the last lines of the child's log, after the child process has ended.
  String lastLines() {
    try {
      reader.join(DRAIN_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    synchronized (this) {
      return String.join(System.lineSeparator(), last);
    }
  }
}
