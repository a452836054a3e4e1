package io.quorate.cli.options;

import io.quorate.client.shell.TlsSettings;
import io.quorate.move.calls.Side;
import java.time.Duration;
import java.util.List;

/// The settings for connecting to a cluster, for a command that makes its own gRPC calls.
///
/// @param logins the users to try, in order
public record Access(
    List<String> endpoints, TlsSettings tls, List<Side.Login> logins, Duration timeout) {}
