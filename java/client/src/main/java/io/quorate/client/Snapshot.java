package io.quorate.client;

/// A complete snapshot. Its last 32 bytes are the SHA-256 of the bytes before them.
///
/// @param bytes the size, including the checksum
/// @param sha256 in hexadecimal
/// @param version the version of the storage, or empty if the server does not report it
public record Snapshot(long bytes, String sha256, String version) {}
