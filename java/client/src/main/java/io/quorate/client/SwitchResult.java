package io.quorate.client;

/// The protocol and the options that a group uses after [Groups#switchProtocol].
///
/// @param era the number of the group's current era, as confirmed in the cluster's directory. Each
///   change of members, protocol or options begins a new era
/// @param options the options that differ from their defaults, as human-readable text
/// @param changed false if the group had this protocol and these options already. The result can
///   also be false if an earlier attempt of this call made the switch, and its answer was lost
public record SwitchResult(long era, String protocol, String options, boolean changed) {}
