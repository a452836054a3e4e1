package io.quorate.client;

/// The protocol and the options that a group uses after [Groups#switchProtocol].
///
/// @param era the number of its confirmed era
/// @param options the options that differ from their defaults, as human-readable text
/// @param changed false if the group had this protocol and these options already. That can also be
///   the work of an attempt whose answer was lost
public record SwitchResult(long era, String protocol, String options, boolean changed) {}
