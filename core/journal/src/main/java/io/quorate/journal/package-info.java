/// The node's write-ahead log, shared by all replicas, and the identity of the data directory.
///
/// [Journal] collects items into frames and writes one frame per flush; [Segments] keeps the files;
/// [Frame] defines the binary format. [Scan] reads the journal at a start and distinguishes a torn
/// tail from damage. [Disk] is the port to the files.
///
/// - After a crash, either all items of a frame exist or none.
/// - A frame that cannot be read is a torn tail unless later data prove that it was complete. In
///   that case it is damage: the node names file and offset, and takes part in no quorum.
/// - [EndMark] records the length of the journal, so that a missing end is detected.
/// - In each segment, a group writes a checkpoint before its first item. A segment is deleted when
///   no group needs it. Its file is reused with its old content, except after
///   [Journal#beginErasure].
///
/// `docs/decisions/0003-one-frame-per-flush.md` gives the reasons.
@NullMarked
package io.quorate.journal;

import org.jspecify.annotations.NullMarked;
