/// The one way into a node. Each unary call, each request of a stream, and each step of a ZooKeeper
/// connection passes the same [Stages], whatever its transport, and also if another node has
/// forwarded it.
///
/// | class | task |
/// | --- | --- |
/// | [Calls] | the methods that the transports call |
/// | [Stages] | the lists of stages. A stage looks at a call, and gives a verdict |
/// | [Driver] | runs the stages, and owns waiting, cancellation and the deadline |
/// | [Call] | what the stages know about a call, and its audit lines, traffic and slow calls |
/// | [ServedCall], [ServedStream] | hand a call to its service, and check the answers on their way back |
/// | [Routing], [TreeGuard], [Gate] | the stages that need more than a few lines |
@NullMarked
package io.quorate.services.calls;

import org.jspecify.annotations.NullMarked;
