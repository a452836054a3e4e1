/// Stores keys with their versions, and the records of the subjects beside them. [Storage] connects
/// the sub-packages, and knows nothing about commands.
///
/// | package | content |
/// | --- | --- |
/// | `memtable`, `cache` | applied writes that are not in the engine yet; live versions and values on the heap |
/// | `spans` | counts of live keys, by which reads skip most of a range |
/// | `space` | the counted size, and the size on disk |
/// | `values` | files for large values, beside the engine |
/// | `groups` | the engine that small groups share, and the separate engines of large ones |
/// | `mvcc`, `engine` | the multi-version key index, and the storage port below it |
///
/// A delete of more than 1,000 keys only stores a *pending delete*, which hides the keys.
/// [DeleteWriter] then writes the changes in slices, while later commands are applied.
@NullMarked
package io.quorate.store.storage;

import org.jspecify.annotations.NullMarked;
