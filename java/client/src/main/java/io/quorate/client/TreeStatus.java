package io.quorate.client;

/// A group that the clients of ZooKeeper use, as the node that answers knows it.
///
/// @param connections the client connections that one replica serves. A node without a replica asks
///   a voter
/// @param watches the watches of these connections
public record TreeStatus(String name, long sessions, long znodes, long connections, long watches) {}
