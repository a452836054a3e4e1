/// Stores the groups of a node, except for `default`. Small groups share one engine, so an idle
/// group costs no files and hardly any memory. A large group has a *separate* engine, so its image
/// can consist of that engine's files.
///
/// **Format**
///
/// In the shared engine, each key begins with the number of the group and the name of the group's
/// directory, and so does the name of each value file. Each directory has a *marker* in the family
/// `META`: its prefix after four zero bytes. If the marker's value is 01, the directory's entries
/// are in the engine `group-NUMBER-DIRECTORY`, without a prefix. Its value files stay with the
/// shared engine. Such markers occur from the feature level `SEPARATE_ENGINES` on.
///
/// **Migration**
///
/// Each replica migrates to a separate engine by itself, in steps between its other writes. It
/// never migrates back.
///
/// | step | after a crash |
/// | --- | --- |
/// | [EngineCopy] copies the entries, and repeats the writes to those that it has copied. | The copy is deleted, and the migration begins again. |
/// | The separate engine is synced, and then the marker is set. | The marker selects the engine. Both have the same entries. |
/// | The entries in the shared engine are removed, and their space is reclaimed. | That is repeated. |
@NullMarked
package io.quorate.store.storage.groups;

import org.jspecify.annotations.NullMarked;
