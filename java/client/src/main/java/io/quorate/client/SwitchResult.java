package io.quorate.client;

/// What a group uses after [Groups#switchProtocol].
///
/// @param era the number of its confirmed era
/// @param options those that differ from the default, for people
/// @param changed false if the group had this protocol and these options already. That can also be
///   the work of an attempt whose answer was lost
public record SwitchResult(long era, String protocol, String options, boolean changed) {}
