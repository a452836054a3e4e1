<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.quorate</groupId>
  <artifactId>quorate</artifactId>
  <version>0.10.0</version>
  <packaging>pom</packaging>
  <name>Quorate</name>
  <description>A strongly consistent, replicated store in which the consensus protocol is a choice</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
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
    <module>tools/archive</module>
    <module>tools/move</module>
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
  </modules>

  <properties>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2026-01-01T00:00:00Z</project.build.outputTimestamp>
    <maven.compiler.release>25</maven.compiler.release>

    <archunit.version>1.5.1</archunit.version>
    <assertj.version>3.27.7</assertj.version>
    <bcrypt.version>0.10.2</bcrypt.version>
    <bouncycastle.version>1.87</bouncycastle.version>
    <error-prone.version>2.54.0</error-prone.version>
    <google-java-format.version>2.0.0</google-java-format.version>
    <grpc.version>1.86.0</grpc.version>
    <guava.version>33.8.0-jre</guava.version>
    <commonmark.version>0.33.0</commonmark.version>
    <jspecify.version>1.0.1</jspecify.version>
    <junit.version>6.1.3</junit.version>
    <!-- The version that gRPC asks for. 4.2.21 limits pipelined HTTP requests, and changes some statuses of errors. -->
    <netty.version>4.2.17.Final</netty.version>
    <nimbus.version>11.0</nimbus.version>
    <nullaway.version>0.14.4</nullaway.version>
    <prometheus.version>1.10.0</prometheus.version>
    <protobuf.version>4.37.1</protobuf.version>
    <!-- The version of the last release, because nodes of both releases send each other RocksDB's files. -->
    <rocksdb.version>11.8.1</rocksdb.version>
    <slf4j.version>2.0.20</slf4j.version>
    <snakeyaml-engine.version>3.2</snakeyaml-engine.version>
    <!-- The version that Netty asks for. -->
    <tcnative.version>2.0.81.Final</tcnative.version>

    <skipTests>false</skipTests>
    <skipUnitTests>${skipTests}</skipUnitTests>
    <!-- Failsafe itself ignores -DskipTests. -->
    <skipITs>${skipTests}</skipITs>
    <!-- The profile dist turns these on. -->
    <dist.skip>true</dist.skip>
    <maven.javadoc.skip>true</maven.javadoc.skip>
    <!-- packaging/release stages the public artifacts in a directory. Nothing is deployed from here. -->
    <maven.deploy.skip>true</maven.deploy.skip>
    <!-- A public artifact turns this off. The client has its own rules, because its sources are in another module. -->
    <sources.skip>true</sources.skip>
    <format.skip>true</format.skip>
    <format.mode>check</format.mode>
    <!-- A test that is selected by name exists in only one module. -->
    <surefire.failIfNoSpecifiedTests>false</surefire.failIfNoSpecifiedTests>
    <failsafe.failIfNoSpecifiedTests>false</failsafe.failIfNoSpecifiedTests>

    <!-- Additional Error Prone options of a module. -->
    <errorprone.options></errorprone.options>
    <!-- Additional keys of javac's -Xlint for a module, each after a comma. -->
    <xlint.options></xlint.options>
    <!-- The number of processes that run the test classes of a module. -->
    <test.forks>1</test.forks>
    <!-- Ends a test that hangs, unless it has a @Timeout of its own. -->
    <test.timeout>10m</test.timeout>
    <test.process-seconds>3600</test.process-seconds>
    <!-- Whether each test class is listed, with the stack traces of its failures. Their messages are always shown. -->
    <test.lists>false</test.lists>
    <!-- Whether the output of tests goes to target/surefire-reports and failsafe-reports instead of the terminal. -->
    <test.redirects>true</test.redirects>
    <!-- Most tests end before the optimizing compiler pays off. -->
    <test.jit>-XX:TieredStopAtLevel=1</test.jit>
    <!-- JUnit's tag expressions for the unit tests and the system tests that run. Surefire reads `groups`. -->
    <groups>!slow</groups>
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
        <!-- etcd's Java client, for tests and benchmarks. -->
        <groupId>io.etcd</groupId>
        <artifactId>jetcd-core</artifactId>
        <version>0.8.7</version>
        <exclusions>
          <!-- Vert.x adds it only if Maven runs on a newer Java. Maven would compile again whenever that differs. -->
          <exclusion>
            <groupId>tools.jackson.core</groupId>
            <artifactId>*</artifactId>
          </exclusion>
        </exclusions>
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
        <version>4.2.40</version>
      </dependency>
      <dependency>
        <groupId>org.xerial.snappy</groupId>
        <artifactId>snappy-java</artifactId>
        <version>1.1.10.13</version>
      </dependency>
      <dependency>
        <groupId>com.github.luben</groupId>
        <artifactId>zstd-jni</artifactId>
        <version>1.6.0-3</version>
        <classifier>linux_amd64</classifier>
      </dependency>
      <dependency>
        <groupId>com.github.luben</groupId>
        <artifactId>zstd-jni</artifactId>
        <version>1.6.0-3</version>
        <classifier>linux_aarch64</classifier>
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
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-install-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-deploy-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-site-plugin</artifactId>
          <version>3.22.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-dependency-plugin</artifactId>
          <version>3.11.0</version>
        </plugin>
        <plugin>
          <groupId>org.codehaus.mojo</groupId>
          <artifactId>exec-maven-plugin</artifactId>
          <version>3.8.1</version>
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
          <version>3.7.0</version>
          <configuration>
            <argLine>${test.jit} ${test.jvm}</argLine>
            <forkCount>${test.forks}</forkCount>
            <skipTests>${skipUnitTests}</skipTests>
            <trimStackTrace>false</trimStackTrace>
            <printSummary>${test.lists}</printSummary>
            <redirectTestOutputToFile>${test.redirects}</redirectTestOutputToFile>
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
          <version>3.7.0</version>
          <configuration>
            <argLine>-XX:TieredStopAtLevel=1 ${test.jvm}</argLine>
            <trimStackTrace>false</trimStackTrace>
            <printSummary>${test.lists}</printSummary>
            <redirectTestOutputToFile>${test.redirects}</redirectTestOutputToFile>
            <systemPropertyVariables>
              <junit.jupiter.execution.timeout.default>${test.timeout}</junit.jupiter.execution.timeout.default>
              <junit.jupiter.execution.timeout.threaddump.enabled>true</junit.jupiter.execution.timeout.threaddump.enabled>
            </systemPropertyVariables>
            <!-- JUnit's timeout only interrupts a thread, which does not end an endless loop. -->
            <forkedProcessTimeoutInSeconds>${test.process-seconds}</forkedProcessTimeoutInSeconds>
          </configuration>
          <executions>
            <execution>
              <goals>
                <goal>integration-test</goal>
                <goal>verify</goal>
              </goals>
              <configuration>
                <groups>(${system.tags}) &amp; !timing</groups>
                <forkCount>${system.forks}</forkCount>
              </configuration>
            </execution>
            <execution>
              <!-- Tests that race against a lease or a timeout have the host for themselves. -->
              <id>timing</id>
              <goals>
                <goal>integration-test</goal>
              </goals>
              <configuration>
                <groups>(${system.tags}) &amp; timing</groups>
                <forkCount>1</forkCount>
                <reportNameSuffix>timing</reportNameSuffix>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-jar-plugin</artifactId>
          <version>3.5.1</version>
        </plugin>
        <plugin>
          <groupId>io.github.ascopes</groupId>
          <artifactId>protobuf-maven-plugin</artifactId>
          <version>5.1.14</version>
        </plugin>
      </plugins>
    </pluginManagement>

    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-clean-plugin</artifactId>
        <executions>
          <execution>
            <!-- The launchers put all jars of a folder on the class path, and Maven would keep those of other versions. -->
            <id>delete-other-versions</id>
            <phase>initialize</phase>
            <goals>
              <goal>clean</goal>
            </goals>
            <configuration>
              <excludeDefaultDirectories>true</excludeDefaultDirectories>
              <filesets>
                <fileset>
                  <directory>${project.build.directory}</directory>
                  <includes>
                    <include>quorate-*.jar</include>
                    <include>quorate-*.tar.gz</include>
                    <include>lib/quorate-*.jar</include>
                  </includes>
                  <excludes>
                    <exclude>**/*-${project.version}.*</exclude>
                    <exclude>**/*-${project.version}-*</exclude>
                  </excludes>
                </fileset>
              </filesets>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <version>3.8.0</version>
        <inherited>false</inherited>
        <executions>
          <execution>
            <id>require-maven</id>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <rules>
                <requireMavenVersion>
                  <version>[3.10,)</version>
                  <message>Quorate needs Maven 3.10 or newer for its build: https://maven.apache.org/download.cgi</message>
                </requireMavenVersion>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <executions>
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
          state is a cache that the root project fills first. So .mvn/jvm.config turns the warning off. It also omits the
          plugins' routine lines, and their warnings that a minimized jar has no module-info and that a rebuilt jar
          replaces its copy in target/lib.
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
      <!-- mvn package -Pdist: the tar.gz, with its AOT caches and the client's Javadoc. -->
      <id>dist</id>
      <properties>
        <dist.skip>false</dist.skip>
        <maven.javadoc.skip>false</maven.javadoc.skip>
      </properties>
    </profile>
    <profile>
      <!-- packaging/release: the sources and the Javadoc of the public artifacts. -->
      <id>release</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-source-plugin</artifactId>
            <version>3.5.0</version>
            <executions>
              <execution>
                <id>release</id>
                <goals>
                  <goal>jar-no-fork</goal>
                </goals>
                <configuration>
                  <skipSource>${sources.skip}</skipSource>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-javadoc-plugin</artifactId>
            <version>3.12.0</version>
            <executions>
              <execution>
                <id>release</id>
                <goals>
                  <goal>jar</goal>
                </goals>
                <configuration>
                  <skip>${sources.skip}</skip>
                  <release>25</release>
                  <doclint>none</doclint>
                  <noindex>true</noindex>
                  <notimestamp>true</notimestamp>
                  <quiet>true</quiet>
                  <additionalOptions>--no-fonts</additionalOptions>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- The format check, compiler warnings and Error Prone. They see only what Maven compiles, so begin with clean. -->
      <id>checks</id>
      <properties>
        <format.skip>false</format.skip>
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
                  <arg>-Xlint:all,-processing,-serial,-this-escape,-options,-requires-automatic,-requires-transitive-automatic,-classfile${xlint.options}</arg>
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
      <!-- The unit tests that `mvn verify` leaves out, except for the long runs of seeds and mutants. -->
      <id>slow</id>
      <properties>
        <groups>slow &amp; !sweeps &amp; !mutants</groups>
      </properties>
    </profile>
    <profile>
      <!-- -Dfull=true: tests run all their variants. -->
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
        <test.lists>true</test.lists>
        <test.redirects>false</test.redirects>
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
        <test.lists>true</test.lists>
        <test.redirects>false</test.redirects>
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
