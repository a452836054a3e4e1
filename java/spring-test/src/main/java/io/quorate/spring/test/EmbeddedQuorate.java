package io.quorate.spring.test;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Gives a `@SpringBootTest` a node in memory, and configures Quorate's Spring Boot starter to
/// connect to it. The application's own endpoints, user and TLS files are ignored. The node is a
/// bean of the type [io.quorate.embedded.EmbeddedCluster].
///
/// Each application context has a node of its own. Before each test, the node loses its keys,
/// locks, users, roles and alarms, and the groups that earlier tests have created. Leases and
/// elections stay, because the application keeps running. So tests that share a context must not
/// run at the same time.
///
/// A node that a test has stopped is started again. If a test enables authentication, changes the
/// members or closes the cluster, the next test gets a new context. The next test also gets a new
/// context if a test has sent a command to a machine whose copy is still open, so that each test
/// begins with that machine's initial state.
///
/// Beans of the type `LocalView` have caught up when a test begins.
@Documented
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface EmbeddedQuorate {}
