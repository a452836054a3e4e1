<?xml version="1.0" encoding="UTF-8"?>
<!--
  Runs the system tests on what `mvn package` has built, and builds nothing. So the parts in .ci/parts share one package.
  pom.xml saves the class path, which the caller passes on:

  mvn -f system-tests/built.xml verify -Dsystem.tags=door -Dmaven.test.additionalClasspath="$(cat system-tests/target/classpath)"
-->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.quorate</groupId>
    <artifactId>quorate</artifactId>
    <version>0.10.0</version>
  </parent>

  <artifactId>quorate-built-system-tests</artifactId>
  <packaging>pom</packaging>
  <name>Quorate: system-tests on the last build</name>

  <dependencies>
    <dependency>
      <!-- Failsafe chooses its provider by this dependency. -->
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <!-- Tags that select no test must not pass. -->
          <failIfNoTests>true</failIfNoTests>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
