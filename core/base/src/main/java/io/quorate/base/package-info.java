/// Byte strings, the binary encoding that messages and journal records share, and the exception for
/// a broken invariant.
///
/// Fixed-width integers are big-endian; lengths and counts are unsigned LEB128. There is no
/// reflection and no self-describing format. A reader checks each length against the remaining
/// bytes before it allocates memory.
///
/// Everything that is stored or sent between nodes carries a version, or numbers its fields or
/// kinds:
///
/// | data | compatibility |
/// | --- | --- |
/// | journal segments, identity, metadata of the replica and the store, images, snapshot files | format version |
/// | journal items, messages | number of the kind |
/// | eras | options by number, and a feature level |
/// | state of a group, and its images | [FeatureLevel], which rises once all nodes support the next one |
/// | the hello between two nodes | protocol version, and the highest supported feature level |
///
/// Data of a newer version are refused with a message that names both versions, and are not
/// changed.
@NullMarked
package io.quorate.base;

import org.jspecify.annotations.NullMarked;
