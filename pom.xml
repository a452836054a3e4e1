<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.quorate</groupId>
  <artifactId>quorate</artifactId>
  <version>0.7.0</version>
  <packaging>pom</packaging>
  <name>Quorate</name>
  <description>A strongly consistent, replicated store in which the consensus protocol is a choice</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
    </license>
  </licenses>

  <modules>
    <module>test-support</module>
    <module>api</module>
    <module>core/base</module>
    <module>core/journal</module>
    <module>core/consensus</module>
    <module>core/replica</module>
    <module>core/node</module>
    <module>core/store</module>
    <module>core/services</module>
    <module>simulation</module>
    <module>server</module>
    <module>java/client</module>
    <module>java/client-jar</module>
    <module>java/embedded</module>
    <module>java/testing</module>
    <module>java/junit</module>
    <module>java/spring</module>
    <module>java/spring-test</module>
    <module>cli</module>
    <module>packaging</module>
    <module>bench</module>
    <module>bench/machines</module>
    <module>examples/bank</module>
    <module>examples/cache</module>
    <module>examples/counter</module>
    <module>examples/files</module>
    <module>examples/jobs</module>
    <module>examples/sql</module>
    <module>system-tests</module>
    <module>.build/last</module>
  </modules>

  <properties>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2026-01-01T00:00:00Z</project.build.outputTimestamp>
    <maven.compiler.release>25</maven.compiler.release>

    <archunit.version>1.5.0</archunit.version>
    <assertj.version>3.27.7</assertj.version>
    <bcrypt.version>0.10.2</bcrypt.version>
    <bouncycastle.version>1.87</bouncycastle.version>
    <error-prone.version>2.52.0</error-prone.version>
    <google-java-format.version>2.0.0</google-java-format.version>
    <grpc.version>1.85.1</grpc.version>
    <grpc-codegen.version>1.83.1</grpc-codegen.version>
    <guava.version>33.6.0-jre</guava.version>
    <commonmark.version>0.29.0</commonmark.version>
    <jspecify.version>1.0.1</jspecify.version>
    <junit.version>6.1.3</junit.version>
    <!-- The version that gRPC asks for. 4.2.21 limits pipelined HTTP requests, and changes some statuses of errors. -->
    <netty.version>4.2.17.Final</netty.version>
    <nimbus.version>10.10</nimbus.version>
    <nullaway.version>0.14.3</nullaway.version>
    <prometheus.version>1.10.0</prometheus.version>
    <protobuf.version>4.36.2</protobuf.version>
    <rocksdb.version>11.8.1</rocksdb.version>
    <slf4j.version>2.0.20</slf4j.version>
    <snakeyaml-engine.version>3.2</snakeyaml-engine.version>
    <tcnative.version>2.0.81.Final</tcnative.version>

    <skipTests>false</skipTests>
    <skipUnitTests>${skipTests}</skipUnitTests>
    <!-- The profile dist turns these on. -->
    <dist.skip>true</dist.skip>
    <maven.javadoc.skip>true</maven.javadoc.skip>
    <format.skip>true</format.skip>
    <format.mode>check</format.mode>
    <errorprone.runs>false</errorprone.runs>
    <!-- The kind of compilation in .build/budgets. -->
    <compilation>forked</compilation>
    <!-- A test that is selected by name exists in only one module. -->
    <surefire.failIfNoSpecifiedTests>false</surefire.failIfNoSpecifiedTests>
    <failsafe.failIfNoSpecifiedTests>false</failsafe.failIfNoSpecifiedTests>

    <!-- Additional Error Prone options of a module. -->
    <errorprone.options></errorprone.options>
    <!-- The number of processes that run the test classes of a module. -->
    <test.forks>1</test.forks>
    <!-- Ends a test that hangs, unless it has a @Timeout of its own. -->
    <test.timeout>10m</test.timeout>
    <test.process-seconds>3600</test.process-seconds>
    <!-- Most tests end before the optimizing compiler pays off. -->
    <test.jit>-XX:TieredStopAtLevel=1</test.jit>
    <!-- JUnit's tag expressions for the unit tests and the system tests that run. Surefire reads `groups`. -->
    <groups>!slow &amp; !full</groups>
    <system.tags>smoke</system.tags>
    <!-- The number of processes that run the system tests. -->
    <system.forks>2</system.forks>
    <!-- The limits for inlining are those of packaging/bin/quorate. -->
    <test.jvm>-XX:+UseSerialGC -XX:-UsePerfData -XX:MaxInlineLevel=6 -XX:InlineSmallCode=700 -XX:FreqInlineSize=160 --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow</test.jvm>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.grpc</groupId>
        <artifactId>grpc-bom</artifactId>
        <version>${grpc.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>com.google.protobuf</groupId>
        <artifactId>protobuf-bom</artifactId>
        <version>${protobuf.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.junit</groupId>
        <artifactId>junit-bom</artifactId>
        <version>${junit.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>com.google.code.gson</groupId>
        <artifactId>gson</artifactId>
        <version>2.15.0</version>
        <exclusions>
          <!-- gRPC has a newer version. -->
          <exclusion>
            <groupId>com.google.errorprone</groupId>
            <artifactId>error_prone_annotations</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>org.jspecify</groupId>
        <artifactId>jspecify</artifactId>
        <version>${jspecify.version}</version>
      </dependency>
      <dependency>
        <groupId>org.assertj</groupId>
        <artifactId>assertj-core</artifactId>
        <version>${assertj.version}</version>
      </dependency>
      <dependency>
        <!-- ZooKeeper and its client, for tests and benchmarks. Both work without Netty. -->
        <groupId>org.apache.zookeeper</groupId>
        <artifactId>zookeeper</artifactId>
        <version>3.9.6</version>
        <exclusions>
          <exclusion>
            <groupId>io.netty</groupId>
            <artifactId>*</artifactId>
          </exclusion>
          <exclusion>
            <groupId>ch.qos.logback</groupId>
            <artifactId>*</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <!-- ZooKeeper's server needs this one and the next, but does not declare them. -->
        <groupId>io.dropwizard.metrics</groupId>
        <artifactId>metrics-core</artifactId>
        <version>4.2.33</version>
      </dependency>
      <dependency>
        <groupId>org.xerial.snappy</groupId>
        <artifactId>snappy-java</artifactId>
        <version>1.1.10.8</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-clean-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-resources-plugin</artifactId>
          <version>3.4.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-install-plugin</artifactId>
          <version>3.1.4</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-deploy-plugin</artifactId>
          <version>3.1.4</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-site-plugin</artifactId>
          <version>3.21.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-dependency-plugin</artifactId>
          <version>3.11.0</version>
        </plugin>
        <plugin>
          <groupId>org.codehaus.mojo</groupId>
          <artifactId>exec-maven-plugin</artifactId>
          <version>3.6.4</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>3.16.0</version>
          <configuration>
            <parameters>true</parameters>
            <compilerArgs>
              <!-- For a compiler process. If Maven runs on JDK 25, there is none, and .mvn/jvm.config applies. -->
              <arg>-J-XX:TieredStopAtLevel=1</arg>
              <arg>-J-XX:+UseSerialGC</arg>
              <arg>-J-Xms512m</arg>
            </compilerArgs>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>3.6.1</version>
          <configuration>
            <argLine>${test.jit} ${test.jvm}</argLine>
            <forkCount>${test.forks}</forkCount>
            <skipTests>${skipUnitTests}</skipTests>
            <trimStackTrace>false</trimStackTrace>
            <systemPropertyVariables>
              <junit.jupiter.execution.timeout.default>${test.timeout}</junit.jupiter.execution.timeout.default>
              <junit.jupiter.execution.timeout.threaddump.enabled>true</junit.jupiter.execution.timeout.threaddump.enabled>
            </systemPropertyVariables>
            <!-- JUnit's timeout only interrupts a thread, which does not end an endless loop. -->
            <forkedProcessTimeoutInSeconds>${test.process-seconds}</forkedProcessTimeoutInSeconds>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-failsafe-plugin</artifactId>
          <version>3.6.1</version>
          <configuration>
            <argLine>-XX:TieredStopAtLevel=1 ${test.jvm}</argLine>
            <trimStackTrace>false</trimStackTrace>
            <systemPropertyVariables>
              <junit.jupiter.execution.timeout.default>${test.timeout}</junit.jupiter.execution.timeout.default>
              <junit.jupiter.execution.timeout.threaddump.enabled>true</junit.jupiter.execution.timeout.threaddump.enabled>
            </systemPropertyVariables>
            <!-- JUnit's timeout only interrupts a thread, which does not end an endless loop. -->
            <forkedProcessTimeoutInSeconds>${test.process-seconds}</forkedProcessTimeoutInSeconds>
            <!-- Failsafe itself ignores -DskipTests. -->
            <skipTests>${skipTests}</skipTests>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-jar-plugin</artifactId>
          <version>3.5.1</version>
        </plugin>
        <plugin>
          <groupId>io.github.ascopes</groupId>
          <artifactId>protobuf-maven-plugin</artifactId>
          <version>3.10.3</version>
        </plugin>
      </plugins>
    </pluginManagement>

    <plugins>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>discard-stale</id>
            <phase>initialize</phase>
            <goals>
              <goal>exec</goal>
            </goals>
            <configuration>
              <executable>${maven.multiModuleProjectDirectory}/.build/discard-stale</executable>
              <toolchain>none</toolchain>
              <arguments>
                <argument>${project.build.directory}</argument>
                <argument>${project.version}</argument>
                <argument>${errorprone.runs}</argument>
              </arguments>
            </configuration>
          </execution>
          <execution>
            <id>note-compile-time</id>
            <phase>test-compile</phase>
            <goals>
              <goal>exec</goal>
            </goals>
            <configuration>
              <executable>${maven.multiModuleProjectDirectory}/.build/stamp</executable>
              <toolchain>none</toolchain>
              <arguments>
                <argument>${project.build.directory}</argument>
                <argument>${compilation}</argument>
              </arguments>
            </configuration>
          </execution>
          <execution>
            <!-- The modules that shade their jar give this a phase. -->
            <id>keep-time</id>
            <phase>none</phase>
            <goals>
              <goal>exec</goal>
            </goals>
            <configuration>
              <executable>${maven.multiModuleProjectDirectory}/.build/keep-time</executable>
              <toolchain>none</toolchain>
              <arguments>
                <argument>${project.build.directory}/${project.build.finalName}.jar</argument>
              </arguments>
            </configuration>
          </execution>
          <execution>
            <!-- Finds the JDK 25 for compiler and tests, because Maven may run on another one. Reports a missing JDK. -->
            <id>require-jdk</id>
            <inherited>false</inherited>
            <phase>initialize</phase>
            <goals>
              <goal>exec</goal>
            </goals>
            <configuration>
              <executable>${project.basedir}/packaging/bin/find-jdk</executable>
              <quietLogs>true</quietLogs>
              <toolchain>none</toolchain>
              <outputFile>${project.build.directory}/jdk</outputFile>
            </configuration>
          </execution>
          <execution>
            <id>format</id>
            <inherited>false</inherited>
            <phase>process-sources</phase>
            <goals>
              <goal>exec</goal>
            </goals>
            <configuration>
              <skip>${format.skip}</skip>
              <executable>${project.basedir}/.build/format</executable>
              <toolchain>none</toolchain>
              <arguments>
                <argument>${project.build.directory}/format</argument>
                <argument>${format.mode}</argument>
              </arguments>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!--
          Modules build in parallel: see .mvn/maven.config. This goal is not marked as thread-safe, but its only shared
          state is a cache that the root project fills first. So .mvn/jvm.config turns the warning off.
        -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-toolchains-plugin</artifactId>
        <version>3.3.0</version>
        <executions>
          <execution>
            <phase>initialize</phase>
            <goals>
              <goal>select-jdk-toolchain</goal>
            </goals>
            <configuration>
              <version>[25,26)</version>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <inherited>false</inherited>
        <executions>
          <execution>
            <id>fetch-formatter</id>
            <phase>generate-sources</phase>
            <goals>
              <goal>copy</goal>
            </goals>
            <configuration>
              <skip>${format.skip}</skip>
              <silent>true</silent>
              <outputDirectory>${project.build.directory}/format</outputDirectory>
              <artifactItems>
                <artifactItem>
                  <groupId>com.google.googlejavaformat</groupId>
                  <artifactId>google-java-format</artifactId>
                  <version>${google-java-format.version}</version>
                </artifactItem>
                <artifactItem>
                  <groupId>com.google.guava</groupId>
                  <artifactId>guava</artifactId>
                  <version>${guava.version}</version>
                </artifactItem>
                <artifactItem>
                  <groupId>com.google.guava</groupId>
                  <artifactId>failureaccess</artifactId>
                  <version>1.0.3</version>
                </artifactItem>
                <artifactItem>
                  <groupId>org.commonmark</groupId>
                  <artifactId>commonmark</artifactId>
                  <version>${commonmark.version}</version>
                </artifactItem>
                <artifactItem>
                  <groupId>org.commonmark</groupId>
                  <artifactId>commonmark-ext-gfm-tables</artifactId>
                  <version>${commonmark.version}</version>
                </artifactItem>
              </artifactItems>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- On this JDK, Maven compiles all modules in its own process. -->
      <id>on-jdk-25</id>
      <activation>
        <jdk>25</jdk>
      </activation>
      <properties>
        <compilation>inside</compilation>
      </properties>
    </profile>
    <profile>
      <!-- mvn package -Pdist: the tar.gz, with its AOT caches and the client's Javadoc. -->
      <id>dist</id>
      <properties>
        <dist.skip>false</dist.skip>
        <maven.javadoc.skip>false</maven.javadoc.skip>
      </properties>
    </profile>
    <profile>
      <!-- The format check, compiler warnings and Error Prone. -->
      <id>checks</id>
      <properties>
        <format.skip>false</format.skip>
        <errorprone.runs>true</errorprone.runs>
        <compilation>checked</compilation>
      </properties>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId>
              <artifactId>maven-compiler-plugin</artifactId>
              <configuration>
                <showWarnings>true</showWarnings>
                <failOnWarning>true</failOnWarning>
                <compilerArgs combine.children="append">
                  <arg>-XDcompilePolicy=simple</arg>
                  <arg>--should-stop=ifError=FLOW</arg>
                  <arg>-XDaddTypeAnnotationsToSymbol=true</arg>
                  <arg>-Xlint:all,-processing,-serial,-this-escape,-options,-requires-automatic,-requires-transitive-automatic,-classfile</arg>
                  <arg>-Xplugin:ErrorProne -XepDisableWarningsInGeneratedCode -Xep:NullAway:ERROR -XepOpt:NullAway:OnlyNullMarked=true -XepOpt:NullAway:JSpecifyMode=true -Xep:UnusedVariable:WARN -Xep:StringConcatToTextBlock:OFF ${errorprone.options} -Xep:AnnotateFormatMethod:OFF -Xep:MissingSummary:OFF -Xep:StatementSwitchToExpressionSwitch:OFF</arg>
                  <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.api=ALL-UNNAMED</arg>
                  <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.file=ALL-UNNAMED</arg>
                  <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.main=ALL-UNNAMED</arg>
                  <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.model=ALL-UNNAMED</arg>
                  <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.parser=ALL-UNNAMED</arg>
                  <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.processing=ALL-UNNAMED</arg>
                  <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.tree=ALL-UNNAMED</arg>
                  <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.util=ALL-UNNAMED</arg>
                  <arg>-J--add-opens=jdk.compiler/com.sun.tools.javac.code=ALL-UNNAMED</arg>
                  <arg>-J--add-opens=jdk.compiler/com.sun.tools.javac.comp=ALL-UNNAMED</arg>
                  <arg>-J--sun-misc-unsafe-memory-access=allow</arg>
                </compilerArgs>
                <annotationProcessorPaths>
                  <path>
                    <groupId>com.google.errorprone</groupId>
                    <artifactId>error_prone_core</artifactId>
                    <version>${error-prone.version}</version>
                  </path>
                  <path>
                    <groupId>com.uber.nullaway</groupId>
                    <artifactId>nullaway</artifactId>
                    <version>${nullaway.version}</version>
                  </path>
                </annotationProcessorPaths>
              </configuration>
            </plugin>
          </plugins>
        </pluginManagement>
      </build>
    </profile>
    <profile>
      <!-- Only what is needed to run the code. The scripts of a checkout, such as ./quorate, use it. -->
      <id>run</id>
      <properties>
        <maven.test.skip>true</maven.test.skip>
      </properties>
    </profile>
    <profile>
      <!-- The tests that .ci/run adds to those of `mvn verify`. -->
      <id>slow</id>
      <properties>
        <groups>slow &amp; !full</groups>
        <system.tags>!smoke &amp; !full &amp; !consumers</system.tags>
      </properties>
    </profile>
    <profile>
      <!-- .ci/full: tests run all their variants. -->
      <id>full</id>
      <activation>
        <property>
          <name>full</name>
        </property>
      </activation>
      <properties>
        <test.timeout>1h</test.timeout>
        <test.process-seconds>14400</test.process-seconds>
        <test.jit></test.jit>
      </properties>
    </profile>
    <profile>
      <!-- The tests that install and start programs that use Quorate, which takes minutes. -->
      <id>consumers</id>
      <properties>
        <dist.skip>false</dist.skip>
        <maven.javadoc.skip>false</maven.javadoc.skip>
        <skipUnitTests>true</skipUnitTests>
        <system.tags>consumers</system.tags>
        <system.forks>1</system.forks>
        <test.timeout>1h</test.timeout>
        <test.process-seconds>14400</test.process-seconds>
      </properties>
    </profile>
    <profile>
      <!-- Unit tests that -Dtest names run whatever their tags are, and without system tests. -->
      <id>named-unit-tests</id>
      <activation>
        <property>
          <name>test</name>
        </property>
      </activation>
      <properties>
        <groups>any() | none()</groups>
        <system.tags>any() &amp; none()</system.tags>
        <!-- Options can make such a test run for any time. -->
        <test.timeout>1000d</test.timeout>
        <test.process-seconds>0</test.process-seconds>
        <test.jit></test.jit>
      </properties>
    </profile>
    <profile>
      <!-- The same for the system tests that -Dit.test names. -->
      <id>named-system-tests</id>
      <activation>
        <property>
          <name>it.test</name>
        </property>
      </activation>
      <properties>
        <skipUnitTests>true</skipUnitTests>
        <system.tags>any() | none()</system.tags>
        <!-- Options can make such a test run for any time. -->
        <test.timeout>1000d</test.timeout>
        <test.process-seconds>0</test.process-seconds>
      </properties>
    </profile>
    <profile>
      <!-- mvn -Pquick: only the unit tests of `mvn verify`. -->
      <id>quick</id>
      <properties>
        <skipITs>true</skipITs>
      </properties>
      <build>
        <defaultGoal>test</defaultGoal>
      </build>
    </profile>
    <profile>
      <!-- mvn -N -Pformat: formats all Java sources. -->
      <id>format</id>
      <properties>
        <format.skip>false</format.skip>
        <format.mode>write</format.mode>
      </properties>
      <build>
        <defaultGoal>process-sources</defaultGoal>
      </build>
    </profile>
  </profiles>
</project>
