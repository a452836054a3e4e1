/// Checks who is calling and what the caller may do, and serves etcd's `Auth` API.
///
/// Each call of a client has a [io.quorate.services.auth.CheckedCaller], which the stages in
/// `calls` ask. The declaration of each method, an [io.quorate.services.rpc.ApiMethod], has the
/// right that it needs. The package `store.cluster.users` explains versions of the policy and
/// minimum versions.
///
/// **Promise.** After a change of users or roles is answered, no write that it forbids is accepted,
/// and no read or watch that it forbids reveals a later write. Four rules keep this promise:
///
/// 1. A change is answered only when all groups have raised their minimum versions.
/// 2. A group applies no command whose version is below its minimum version.
/// 3. A node sends no data while a minimum version that it has applied is above its own policy.
/// 4. If the policy has changed during a call, the node checks the call again before it sends data.
///
/// A node may lag, so it catches up with `default` before it denies a call.
@NullMarked
package io.quorate.services.auth;

import org.jspecify.annotations.NullMarked;
