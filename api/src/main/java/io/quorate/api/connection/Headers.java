package io.quorate.api.connection;

import java.util.List;

/// The keys of the metadata of calls.
public final class Headers {
  public static final String OWN_PREFIX = "quorate-";

  // The following keys are sent with requests.

  /// The header that names the group of a call. It is absent for the group `default`.
  public static final String GROUP = "quorate-group";

  /// The header that is set to `true` if the call should fail at once while the node knows no
  /// leader.
  public static final String HAS_LEADER = "hasleader";

  /// gRPC's header with the time that the client waits for the answer, such as `500m`.
  public static final String TIMEOUT = "grpc-timeout";

  /// The token of a login.
  public static final String TOKEN = "token";

  /// An alternative header for the token of a login, used if [#TOKEN] is absent.
  public static final String AUTHORIZATION = "authorization";

  /// The version of etcd's API that the client speaks.
  public static final String CLIENT_VERSION = "client-api-version";

  /// Identifies a write in a session: the session's id, the write's number, and the number up to
  /// which the client has acknowledged its answers (omitted if 0), separated by slashes. These
  /// values share one header, because a second one would cost about 3% of the puts per second.
  public static final String SESSION = "quorate-session";

  /// The consistency level of a read.
  public static final String CONSISTENCY = "quorate-consistency";

  /// The oldest revision that a read may see.
  public static final String MIN_REVISION = "quorate-min-revision";

  /// The greatest age of the state that a read may see, in milliseconds.
  public static final String MAX_STALENESS = "quorate-max-staleness";

  /// All request headers that begin with [#OWN_PREFIX]. A node refuses any other header with that
  /// prefix.
  public static final List<String> OWN_OF_REQUESTS =
      List.of(GROUP, SESSION, CONSISTENCY, MIN_REVISION, MAX_STALENESS);

  // The following keys are sent with responses.

  /// The age of the state that was read, in milliseconds.
  public static final String STALENESS = "quorate-staleness";

  /// The header that is present if the error of a write in a session is final.
  public static final String SETTLED = "quorate-settled";

  /// The header that is present if the answer to a write in a session was too long to be stored
  /// completely.
  public static final String CUT = "quorate-cut";

  /// The name of the call's [io.quorate.api.errors.Failure], if its error is one of them.
  public static final String ERROR = "quorate-error";

  /// Why a change of members was refused.
  public static final String REASON = "quorate-reason";

  private Headers() {}
}
