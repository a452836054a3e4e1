package io.quorate.client;

import java.time.Duration;
import java.util.List;

/// A group that follows a running etcd during a migration, as the node that answers knows it.
///
/// @param phase `copying`, `following`, `paused` or `stopping`
/// @param endpoints the URLs at which `quorate move` calls etcd
/// @param revisionsBehind the revisions that the group lacked when that command last reported
public record MoveStatus(
    String name,
    String phase,
    List<String> endpoints,
    long revisionsBehind,
    Duration sinceReport) {}
