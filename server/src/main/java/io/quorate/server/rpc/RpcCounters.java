package io.quorate.server.rpc;

import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import io.quorate.node.DurationHistogram;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Counts calls, messages, results and durations by method. Used only on the loop.
public final class RpcCounters {
  /// Maximum number of distinct client versions, because clients can send any string.
  private static final int CLIENT_VERSIONS = 100;

  /// The buckets of the histograms of call durations, whose upper bounds range from 0.1 ms to 52 s.
  private static final long FIRST_BOUND = 100_000;

  private static final int BOUNDS = 20;
  private static final String UNKNOWN = "unknown";

  private final List<Method> methods = new ArrayList<>();
  private final Map<String, Long> unaryClients = new TreeMap<>();
  private final Map<String, Long> streamClients = new TreeMap<>();
  private final Map<String, TreeTraffic> trees = new TreeMap<>();
  private final DurationHistogram treeReads = newTimes();
  private final DurationHistogram treeWrites = newTimes();

  /// Receives the number of calls with a status.
  public interface CodeVisitor {
    void visit(String code, long count);
  }

  /// The counters of one method.
  public static final class Method {
    private final MethodType type;
    private final String service;
    private final String name;
    private final long[] handled = new long[Status.Code.values().length];
    private final DurationHistogram good = newTimes();
    private final DurationHistogram bad = newTimes();
    private long started;
    private long received;
    private long sent;
    private long receivedBytes;
    private long sentBytes;

    private Method(MethodType type, String service, String name) {
      this.type = type;
      this.service = service;
      this.name = name;
    }

    public String service() {
      return service;
    }

    public String name() {
      return name;
    }

    /// Returns the method's type as Go's gRPC names it, such as `unary` or `bidi_stream`.
    public String type() {
      return switch (type) {
        case UNARY -> "unary";
        case CLIENT_STREAMING -> "client_stream";
        case SERVER_STREAMING -> "server_stream";
        case BIDI_STREAMING, UNKNOWN -> "bidi_stream";
      };
    }

    public boolean isUnary() {
      return type == MethodType.UNARY;
    }

    boolean takesOneRequest() {
      return type.clientSendsOneMessage();
    }

    /// Number of started calls.
    public long startedCount() {
      return started;
    }

    /// Number of received messages.
    public long receivedCount() {
      return received;
    }

    /// Number of sent messages.
    public long sentCount() {
      return sent;
    }

    public long receivedBytes() {
      return receivedBytes;
    }

    public long sentBytes() {
      return sentBytes;
    }

    /// Durations of calls.
    ///
    /// @param succeeded whether to return the figures of successful or of failed calls
    public DurationHistogram times(boolean succeeded) {
      return succeeded ? good : bad;
    }

    /// Reports the number of calls for each gRPC status code.
    public void forEachCode(CodeVisitor visitor) {
      for (var code : Status.Code.values()) {
        visitor.visit(spelling(code), handled[code.value()]);
      }
    }

    private long underWay() {
      return started - good.count() - bad.count();
    }

    /// The status code as spelled by Go's gRPC, which dashboards expect: `OK`, `DeadlineExceeded`.
    private static String spelling(Status.Code code) {
      if (code == Status.Code.OK) {
        return "OK";
      }
      if (code == Status.Code.CANCELLED) {
        return "Canceled";
      }
      var text = new StringBuilder();
      for (var word : code.name().split("_", -1)) {
        text.append(word.charAt(0)).append(word.substring(1).toLowerCase(Locale.ROOT));
      }
      return text.toString();
    }

    void countStarted() {
      started++;
    }

    void countReceived(int bytes) {
      received++;
      receivedBytes += bytes;
    }

    void countSent(int bytes) {
      sent++;
      sentBytes += bytes;
    }

    /// Counts a call that has ended with the given status code.
    ///
    /// @param nanos duration of the call
    void countHandled(Status.Code code, long nanos) {
      handled[code.value()]++;
      times(code == Status.Code.OK).record(nanos);
    }
  }

  /// An empty histogram with the bounds of [Method#times].
  public static DurationHistogram newTimes() {
    return new DurationHistogram(FIRST_BOUND, BOUNDS);
  }

  Method of(MethodDescriptor<?, ?> descriptor) {
    var service = descriptor.getServiceName();
    var name = descriptor.getBareMethodName();
    var method =
        new Method(descriptor.getType(), service == null ? "" : service, name == null ? "" : name);
    methods.add(method);
    return method;
  }

  /// Number of unary calls without a response yet.
  public long unanswered() {
    long count = 0;
    for (var method : methods) {
      if (method.isUnary()) {
        count += method.underWay();
      }
    }
    return count;
  }

  /// Number of open calls of a method.
  public long open(String method) {
    return methods.stream()
        .filter(each -> each.name.equals(method))
        .mapToLong(Method::underWay)
        .sum();
  }

  public List<Method> methods() {
    return List.copyOf(methods);
  }

  /// Returns the counters for the traffic of ZooKeeper's clients with one tree.
  ///
  /// @param group the tree's group, as the URL of a port names it
  public TreeTraffic tree(String group) {
    return trees.computeIfAbsent(
        group, _ -> new TreeTraffic(System::nanoTime, treeReads, treeWrites));
  }

  /// Durations of the reads of ZooKeeper's clients, in all trees.
  public DurationHistogram treeReads() {
    return treeReads;
  }

  /// Durations of the writes of ZooKeeper's clients, in all trees.
  public DurationHistogram treeWrites() {
    return treeWrites;
  }

  /// Counts the version that a client sent with a call (etcd-G3). Further versions above the limit
  /// are counted as unknown.
  void countClient(boolean unary, @Nullable String version) {
    var counts = unary ? unaryClients : streamClients;
    var known = version == null ? UNKNOWN : version;
    if (counts.size() < CLIENT_VERSIONS || counts.containsKey(known)) {
      counts.merge(known, 1L, Long::sum);
    } else {
      counts.merge(UNKNOWN, 1L, Long::sum);
    }
  }

  /// Reports the number of calls by client version.
  public Map<String, Long> clients(boolean unary) {
    return Collections.unmodifiableMap(unary ? unaryClients : streamClients);
  }
}
