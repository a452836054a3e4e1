package io.quorate.archive.format;

/// A damaged or missing file.
///
/// @param file the file's number
/// @param text a sentence that names the file
public record Problem(FileKind kind, long file, String text) {}
