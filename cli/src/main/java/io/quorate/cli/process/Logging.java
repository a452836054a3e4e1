package io.quorate.cli.process;

import ch.qos.logback.classic.AsyncAppender;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.JsonEncoder;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.encoder.Encoder;
import ch.qos.logback.core.spi.ContextAwareBase;
import io.netty.util.internal.logging.InternalLoggerFactory;
import io.netty.util.internal.logging.JdkLoggerFactory;
import org.slf4j.LoggerFactory;

/// Configures the log, which goes to stderr with one line per event.
///
/// A separate thread writes it, so that a blocked stderr (a full pipe, a paused terminal) does not
/// block the node. Lines are dropped while the queue is full.
public final class Logging {
  private static final String PATTERN =
      "%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level %msg%replace( %ex{short}){'\\s+', ' '}%nopex%n";

  private static final int QUEUE_LINES = 1_000;

  /// The time limit for writing queued lines when the process ends.
  private static final int FLUSH_MILLIS = 1_000;

  // The logs of gRPC and Netty are turned off, because callers receive their errors anyway, and
  // their entries have many lines. The static fields keep the loggers, and so their levels, from
  // being garbage-collected.
  private static final java.util.logging.Logger GRPC =
      java.util.logging.Logger.getLogger("io.grpc");

  private static final java.util.logging.Logger NETTY =
      java.util.logging.Logger.getLogger("io.netty");

  private static volatile boolean isConfigured;

  private Logging() {}

  /// Configures the log when it is first used. Commands that only call a cluster never set up a
  /// log, because that takes a tenth of their running time.
  public static final class AtFirstUse extends ContextAwareBase implements Configurator {
    @Override
    public ExecutionStatus configure(LoggerContext context) {
      Logging.configure(context, "warn", "text");
      return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
    }
  }

  /// Turns off the logs of a client's libraries, if there is no node in this process.
  public static void silenceClient() {
    GRPC.setLevel(java.util.logging.Level.OFF);
    NETTY.setLevel(java.util.logging.Level.OFF);
    if (!isConfigured) {
      InternalLoggerFactory.setDefaultFactory(JdkLoggerFactory.INSTANCE);
    }
  }

  /// Sets up the log with a level and a format.
  ///
  /// @param level debug, info, warn or error
  /// @param format text or json
  public static void configure(String level, String format) {
    configure((LoggerContext) LoggerFactory.getILoggerFactory(), level, format);
  }

  private static void configure(LoggerContext context, String level, String format) {
    isConfigured = true;
    GRPC.setLevel(java.util.logging.Level.OFF);
    context.reset();
    Encoder<ILoggingEvent> encoder = format.equals("json") ? json(context) : text(context);
    encoder.start();
    var appender = new ConsoleAppender<ILoggingEvent>();
    appender.setContext(context);
    appender.setTarget("System.err");
    appender.setEncoder(encoder);
    appender.start();
    var queue = new AsyncAppender();
    queue.setContext(context);
    queue.setName("quorate-log");
    queue.setQueueSize(QUEUE_LINES);
    queue.setDiscardingThreshold(0);
    queue.setNeverBlock(true);
    queue.setMaxFlushTime(FLUSH_MILLIS);
    queue.addAppender(appender);
    queue.start();
    var root = context.getLogger(Logger.ROOT_LOGGER_NAME);
    root.setLevel(Level.WARN);
    root.addAppender(queue);
    // Only Netty's errors are logged, because its warnings concern internals, such as a machine
    // without a network interface.
    context.getLogger("io.netty").setLevel(Level.ERROR);
    context.getLogger("io.quorate").setLevel(Level.toLevel(level));
  }

  /// Changes the level of Quorate's loggers.
  ///
  /// @param level debug, info, warn, error or off
  public static void setLevel(String level) {
    var context = (LoggerContext) LoggerFactory.getILoggerFactory();
    context.getLogger("io.quorate").setLevel(Level.toLevel(level));
  }

  /// Writes the queued lines, for at most a second, and stops logging. Call it before the process
  /// ends.
  public static void stop() {
    if (isConfigured) {
      ((LoggerContext) LoggerFactory.getILoggerFactory()).stop();
    }
  }

  private static Encoder<ILoggingEvent> text(LoggerContext context) {
    var encoder = new PatternLayoutEncoder();
    encoder.setContext(context);
    encoder.setPattern(PATTERN);
    return encoder;
  }

  private static Encoder<ILoggingEvent> json(LoggerContext context) {
    var encoder = new JsonEncoder();
    encoder.setContext(context);
    encoder.setWithFormattedMessage(true);
    encoder.setWithMessage(false);
    encoder.setWithArguments(false);
    encoder.setWithContext(false);
    encoder.setWithSequenceNumber(false);
    encoder.setWithNanoseconds(false);
    return encoder;
  }
}
