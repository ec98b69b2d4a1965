<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.holdfast</groupId>
  <artifactId>holdfast-parent</artifactId>
  <version>0.1.0-SNAPSHOT</version>
  <packaging>pom</packaging>
  <name>Holdfast</name>
  <description>An etcd-v3-compatible configuration and coordination store for Java</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
    </license>
  </licenses>

  <modules>
    <module>config-source/bom</module>
    <module>driver/api</module>
    <module>config-source/formats</module>
    <module>driver/core</module>
    <module>driver/cdi</module>
    <module>driver/coordination</module>
    <module>driver/jdbc</module>
    <module>config-source/core</module>
    <module>config-source/microprofile</module>
    <module>config-source/spring</module>
    <module>config-source/adapters</module>
    <module>server/common</module>
    <module>server/raft</module>
    <module>server/store</module>
    <module>server/support</module>
    <module>server/cli</module>
    <module>server/member</module>
    <module>server/configuration</module>
    <module>server/app</module>
    <module>config-source/testing</module>
    <module>config-source/quarkus/runtime</module>
    <module>config-source/quarkus/deployment</module>
    <module>config-source/quarkus/application</module>
    <module>src/main/packaging/libraries</module>
    <module>integration-tests</module>
  </modules>

  <properties>
    <maven.compiler.release>17</maven.compiler.release>
    <maven.compiler.parameters>true</maven.compiler.parameters>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>

    <!-- The current long-term support (LTS) release. -->
    <quarkus.platform.version>3.33.2</quarkus.platform.version>
    <!-- Ahead of the platform's own versions, for their security and bug fixes. Delete an override when the platform
         has caught up; PlatformVersionsTest fails for one that is behind. -->
    <netty.version>4.1.142.Final</netty.version>
    <vertx.version>4.5.38</vertx.version>
    <jackson.version>2.21.10</jackson.version>
    <micrometer.version>1.16.9</micrometer.version>
    <bouncycastle.version>1.87</bouncycastle.version>
    <jose4j.version>0.9.7</jose4j.version>
    <parsson.version>1.1.9</parsson.version>
    <!-- Pinned: a later version has an open report of corruption on reopening. Its fix for "chunk not found"
         concerns chunks that are saved by background threads; Holdfast commits synchronously, without them. -->
    <h2-mvstore.version>2.4.240</h2-mvstore.version>
    <json-schema-validator.version>1.5.9</json-schema-validator.version>
    <codemirror.version>5.65.21</codemirror.version>
    <re2j.version>1.9</re2j.version>
    <!-- The same as that of the platform. -->
    <grpc.version>1.79.0</grpc.version>
    <protobuf.version>4.32.1</protobuf.version>

    <!-- Each test carries its kind as a tag. "mvnw test", the quick suite, leaves these out. -->
    <excludedGroups>process,client,soak,thorough,alone,slow</excludedGroups>
    <!-- The modules with long simulations set it to false. -->
    <holdfast.simulations.skip>true</holdfast.simulations.skip>
    <tests.slow>process,client</tests.slow>
    <!-- .ci/run adds the tags whose turn it is not. -->
    <tests.slow.excluded>soak</tests.slow.excluded>
    <!-- Quarkus adds what it needs. -->
    <argLine/>
    <!-- No test JVM runs long enough to gain from the C2 compiler. Without it the code cache is small by default, and
         methods are flushed and compiled again. Huge pages (Linux only) save page faults. -->
    <tests.jvm>-XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=240m -XX:SweeperThreshold=50 -XX:MetaspaceSize=256m -XX:+UseSerialGC -XX:+IgnoreUnrecognizedVMOptions -XX:+UseTransparentHugePages</tests.jvm>
    <!-- Each fork has to warm up, so only modules whose tests often wait for timeouts have more. -->
    <tests.quick.forks>2</tests.quick.forks>
    <tests.slow.forks>4</tests.slow.forks>
    <!-- A test that hangs fails after this time. Long runs by hand set more. -->
    <tests.slow.timeout>15m</tests.slow.timeout>
    <!-- Seconds after which the quick suite counts as hung; "check" has no such limit. -->
    <surefire.timeout>1800</surefire.timeout>

    <!-- The quick suite needs none of the Spring tests, and their Kotlin beans compile slowly. -->
    <spring.tests.compile.phase>prepare-package</spring.tests.compile.phase>

    <!-- Parsing every file takes a minute, which "mvnw test" does not wait for. -->
    <format.check.phase>verify</format.check.phase>

    <!-- For the execution "licenses": its output, its preface in src/main/packaging/licenses, and a pattern of the dependencies
         that are not shipped. The defaults are for shaded jars, which leave out annotations. -->
    <holdfast.licenses.file>${project.build.outputDirectory}/META-INF/THIRD-PARTY.txt</holdfast.licenses.file>
    <holdfast.licenses.preface>shaded.txt</holdfast.licenses.preface>
    <holdfast.licenses.excluded>(com.google.(code.findbugs|errorprone|j2objc|api.grpc)|org.codehaus.mojo|org.jspecify):.*|org.jetbrains:annotations</holdfast.licenses.excluded>

    <!-- The starter is compiled against the one version that has the extension points of both 3.5 and 4. -->
    <spring-boot.version>4.0.11</spring-boot.version>
    <spring-boot-3.version>3.5.16</spring-boot-3.version>
    <spring-boot-4.version>4.2.1</spring-boot-4.version>
    <shedlock.version>7.12.0</shedlock.version>
    <openfeature.version>1.23.0</openfeature.version>
    <hikaricp.version>7.1.0</hikaricp.version>

    <weld.version>6.0.5.Final</weld.version>
    <archunit.version>1.5.1</archunit.version>
    <jqwik.version>1.10.1</jqwik.version>
    <hdrhistogram.version>2.2.2</hdrhistogram.version>

    <compiler-plugin.version>3.16.0</compiler-plugin.version>
    <surefire-plugin.version>3.7.0</surefire-plugin.version>
    <jandex-plugin.version>3.5.3</jandex-plugin.version>
    <smallrye-open-api.version>4.2.4</smallrye-open-api.version>
    <protobuf-plugin.version>0.6.1</protobuf-plugin.version>
    <os-plugin.version>1.7.1</os-plugin.version>
    <dependency-plugin.version>3.11.0</dependency-plugin.version>
    <shade-plugin.version>3.6.2</shade-plugin.version>
    <!-- The last one that runs on JDK 17. -->
    <error-prone.version>2.42.0</error-prone.version>
    <!-- The latest refuses the formatter below on JDK 25, and one version must serve both JDKs. -->
    <spotless-plugin.version>3.1.0</spotless-plugin.version>
    <!-- The last google-java-format that runs on JDK 17. -->
    <google-java-format.version>1.28.0</google-java-format.version>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.netty</groupId>
        <artifactId>netty-bom</artifactId>
        <version>${netty.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>com.fasterxml.jackson</groupId>
        <artifactId>jackson-bom</artifactId>
        <version>${jackson.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.micrometer</groupId>
        <artifactId>micrometer-bom</artifactId>
        <version>${micrometer.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.bouncycastle</groupId>
        <artifactId>bc-jdk18on-bom</artifactId>
        <version>${bouncycastle.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.quarkus</groupId>
        <artifactId>quarkus-bom</artifactId>
        <version>${quarkus.platform.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <!-- One by one, because Vert.x's BOM would also set older versions of Guava, SLF4J and SnakeYAML. -->
      <dependency>
        <groupId>io.vertx</groupId>
        <artifactId>vertx-auth-common</artifactId>
        <version>${vertx.version}</version>
      </dependency>
      <dependency>
        <groupId>io.vertx</groupId>
        <artifactId>vertx-bridge-common</artifactId>
        <version>${vertx.version}</version>
      </dependency>
      <dependency>
        <groupId>io.vertx</groupId>
        <artifactId>vertx-codegen</artifactId>
        <version>${vertx.version}</version>
      </dependency>
      <dependency>
        <groupId>io.vertx</groupId>
        <artifactId>vertx-core</artifactId>
        <version>${vertx.version}</version>
      </dependency>
      <dependency>
        <groupId>io.vertx</groupId>
        <artifactId>vertx-uri-template</artifactId>
        <version>${vertx.version}</version>
      </dependency>
      <dependency>
        <groupId>io.vertx</groupId>
        <artifactId>vertx-web</artifactId>
        <version>${vertx.version}</version>
      </dependency>
      <dependency>
        <groupId>io.vertx</groupId>
        <artifactId>vertx-web-common</artifactId>
        <version>${vertx.version}</version>
      </dependency>
      <dependency>
        <groupId>org.bitbucket.b_c</groupId>
        <artifactId>jose4j</artifactId>
        <version>${jose4j.version}</version>
      </dependency>
      <dependency>
        <groupId>org.eclipse.parsson</groupId>
        <artifactId>parsson</artifactId>
        <version>${parsson.version}</version>
      </dependency>
      <dependency>
        <groupId>com.h2database</groupId>
        <artifactId>h2-mvstore</artifactId>
        <version>${h2-mvstore.version}</version>
      </dependency>
      <dependency>
        <groupId>com.tngtech.archunit</groupId>
        <artifactId>archunit-junit5</artifactId>
        <version>${archunit.version}</version>
      </dependency>
      <dependency>
        <groupId>net.jqwik</groupId>
        <artifactId>jqwik</artifactId>
        <version>${jqwik.version}</version>
      </dependency>
      <dependency>
        <groupId>org.hdrhistogram</groupId>
        <artifactId>HdrHistogram</artifactId>
        <version>${hdrhistogram.version}</version>
      </dependency>
      <dependency>
        <groupId>io.holdfast</groupId>
        <artifactId>holdfast-api</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.holdfast</groupId>
        <artifactId>holdfast-formats</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.holdfast</groupId>
        <artifactId>holdfast-driver</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.holdfast</groupId>
        <artifactId>holdfast-driver-cdi</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.holdfast</groupId>
        <artifactId>holdfast-jdbc</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.holdfast</groupId>
        <artifactId>holdfast-config-source</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.holdfast</groupId>
        <artifactId>holdfast-config-core</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.holdfast</groupId>
        <artifactId>holdfast-spring-boot-starter</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.holdfast</groupId>
        <artifactId>holdfast-testing</artifactId>
        <version>${project.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>io.quarkus</groupId>
          <artifactId>quarkus-maven-plugin</artifactId>
          <version>${quarkus.platform.version}</version>
          <extensions>true</extensions>
        </plugin>
        <plugin>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>${compiler-plugin.version}</version>
          <configuration>
            <compilerArgs>
              <!-- "try" objects to resources that are only held open, as members in tests are. -->
              <arg>-Xlint:all,-processing,-serial,-classfile,-options,-try</arg>
              <!-- Otherwise an edited package-info.java stays newer than its class, and every build recompiles. -->
              <arg>-Xpkginfo:always</arg>
            </compilerArgs>
          </configuration>
        </plugin>
        <plugin>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>${surefire-plugin.version}</version>
          <configuration>
            <trimStackTrace>false</trimStackTrace>
            <systemPropertyVariables>
              <!-- Among the sources, the seeds of failed properties would look like a change of them. -->
              <jqwik.database>target/jqwik-database</jqwik.database>
              <holdfast.seeds>few</holdfast.seeds>
            </systemPropertyVariables>
            <forkCount>${tests.quick.forks}</forkCount>
            <!-- javac's output needs no verification. -->
            <argLine>${tests.jvm} -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote @{argLine}</argLine>
            <!-- The same order everywhere, with the classes that wait longest (transport, token) early. -->
            <runOrder>reversealphabetical</runOrder>
          </configuration>
          <executions>
            <!-- The tests that are too slow for the quick suite. A module adds the goal. -->
            <execution>
              <id>slow</id>
              <phase>integration-test</phase>
              <configuration>
                <groups>slow</groups>
                <excludedGroups>thorough,${tests.slow.excluded}</excludedGroups>
              </configuration>
            </execution>
            <!-- The quick suite has run a few seeds of each simulation; "mvnw verify" runs the rest.
                 Those tagged "once" have no more than it has run. A module adds the goal. -->
            <execution>
              <id>every-seed</id>
              <phase>integration-test</phase>
              <configuration>
                <skip>${holdfast.simulations.skip}</skip>
                <groups>simulation</groups>
                <excludedGroups>soak,once</excludedGroups>
                <forkCount>1</forkCount>
                <!-- With its default inlining, the C2 compiler takes as much CPU time as the first simulations. -->
                <argLine>@{argLine} -XX:+UseSerialGC -XX:+IgnoreUnrecognizedVMOptions -XX:+UseTransparentHugePages -XX:MaxInlineLevel=5 -XX:InlineSmallCode=500 -XX:FreqInlineSize=100 -Xmn256m</argLine>
                <systemPropertyVariables>
                  <holdfast.seeds>rest</holdfast.seeds>
                </systemPropertyVariables>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <artifactId>maven-jar-plugin</artifactId>
          <version>3.5.1</version>
          <executions>
            <!-- Test classes that the tests of other modules use. A module adds the goal. -->
            <execution>
              <id>test-support</id>
              <configuration>
                <!-- With maven.test.skip the jar is empty, but Maven still resolves it. -->
                <skip>false</skip>
              </configuration>
            </execution>
            <!-- The Javadoc jar of a library without a public API. A module adds the goal. -->
            <execution>
              <id>no-javadoc</id>
              <configuration>
                <classifier>javadoc</classifier>
                <classesDirectory>${maven.multiModuleProjectDirectory}/src/main/packaging/no-javadoc</classesDirectory>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <artifactId>maven-failsafe-plugin</artifactId>
          <version>${surefire-plugin.version}</version>
          <executions>
            <execution>
              <goals>
                <goal>integration-test</goal>
                <goal>verify</goal>
              </goals>
            </execution>
            <!-- The tests with the tag "etcd" once more, with etcd as their RealStore. A module adds the goal. -->
            <execution>
              <id>etcd</id>
              <configuration>
                <groups>etcd</groups>
                <reportNameSuffix>etcd</reportNameSuffix>
                <systemPropertyVariables>
                  <holdfast.flavor>etcd</holdfast.flavor>
                </systemPropertyVariables>
              </configuration>
            </execution>
          </executions>
          <configuration>
            <trimStackTrace>false</trimStackTrace>
            <groups>${tests.slow}</groups>
            <excludedGroups>${tests.slow.excluded}</excludedGroups>
            <includes>
              <include>**/*Test.java</include>
              <include>**/*IT.java</include>
            </includes>
            <!-- Four classes at once: they wait most of the time. Modules with tests that need the machine
                 for themselves run one process, in which JUnit keeps them apart. -->
            <forkCount>${tests.slow.forks}</forkCount>
            <!-- Here each test has a limit of its own. -->
            <forkedProcessTimeoutInSeconds>0</forkedProcessTimeoutInSeconds>
            <!-- Tests run commands in the common pool. From JDK 25 on, it has only one thread on two cores. -->
            <argLine>@{argLine} ${tests.jvm} -Djava.util.concurrent.ForkJoinPool.common.parallelism=8</argLine>
            <systemPropertyVariables>
              <junit.jupiter.execution.timeout.default>${tests.slow.timeout}</junit.jupiter.execution.timeout.default>
              <!-- In a thread of its own, for what reads from a process or a socket heeds no interruption. -->
              <junit.jupiter.execution.timeout.thread.mode.default>SEPARATE_THREAD</junit.jupiter.execution.timeout.thread.mode.default>
              <jqwik.database>target/jqwik-database</jqwik.database>
              <holdfast.root>${maven.multiModuleProjectDirectory}</holdfast.root>
            </systemPropertyVariables>
            <environmentVariables>
              <HOLDFAST_BUILD>never</HOLDFAST_BUILD>
              <!-- For the members that tests start, hundreds of them: compiling the methods of the training run early
                   would take a third of their CPU time. -->
              <JAVA_OPTS>-XX:TieredStopAtLevel=1 -XX:+IgnoreUnrecognizedVMOptions -XX:+UnlockExperimentalVMOptions -XX:+UnlockDiagnosticVMOptions -XX:-AOTCompileEagerly -XX:-AOTReplayTraining -XX:Tier0InvokeNotifyFreqLog=7</JAVA_OPTS>
            </environmentVariables>
          </configuration>
        </plugin>
        <plugin>
          <groupId>io.smallrye</groupId>
          <artifactId>jandex-maven-plugin</artifactId>
          <version>${jandex-plugin.version}</version>
          <executions>
            <execution>
              <id>make-index</id>
              <goals>
                <goal>jandex</goal>
              </goals>
            </execution>
          </executions>
        </plugin>
        <!-- Sets git.commit.id and git.dirty. Without Git or a repository, they stay unset. -->
        <plugin>
          <groupId>io.github.git-commit-id</groupId>
          <artifactId>git-commit-id-maven-plugin</artifactId>
          <version>10.1.1</version>
          <configuration>
            <!-- Faster than JGit. -->
            <useNativeGit>true</useNativeGit>
            <!-- CI also builds at the lowest priority, where the default of 30 s can pass. -->
            <nativeGitTimeoutInMs>900000</nativeGitTimeoutInMs>
            <failOnNoGitDirectory>false</failOnNoGitDirectory>
            <failOnUnableToExtractRepoInfo>false</failOnUnableToExtractRepoInfo>
            <includeOnlyProperties>^git.commit.id$,^git.dirty$</includeOnlyProperties>
          </configuration>
          <executions>
            <execution>
              <goals>
                <goal>revision</goal>
              </goals>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <artifactId>maven-antrun-plugin</artifactId>
          <version>3.2.0</version>
          <dependencies>
            <!-- For driver/core/src/build/PatchLibraries.java. -->
            <dependency>
              <groupId>org.ow2.asm</groupId>
              <artifactId>asm-tree</artifactId>
              <version>9.11.1</version>
            </dependency>
            <!-- Only for its copy of the SPDX license texts. -->
            <dependency>
              <groupId>org.cyclonedx</groupId>
              <artifactId>cyclonedx-core-java</artifactId>
              <version>9.0.5</version>
              <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
            </dependency>
          </dependencies>
          <executions>
            <!-- Collects the license texts of the dependencies that a module ships. A module adds the goal. -->
            <execution>
              <id>licenses</id>
              <phase>prepare-package</phase>
              <configuration>
                <target>
                  <ant antfile="${maven.multiModuleProjectDirectory}/src/main/packaging/licenses/collect.xml" inheritRefs="true">
                    <property name="licenses.repository" value="${settings.localRepository}"/>
                  </ant>
                </target>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <artifactId>maven-shade-plugin</artifactId>
          <version>${shade-plugin.version}</version>
          <executions>
            <!-- A library with its dependencies inside, below shaded.package. A module adds the goal. -->
            <execution>
              <id>bundle</id>
              <phase>package</phase>
              <configuration>
                <skip>${holdfast.relocated.skip}</skip>
                <dependencyReducedPomLocation>${project.build.directory}/reduced-pom.xml</dependencyReducedPomLocation>
                <createSourcesJar>false</createSourcesJar>
                <artifactSet>
                  <excludes>
                    <!-- Annotations only: nothing needs them at run time. -->
                    <exclude>com.google.code.findbugs:*</exclude>
                    <exclude>com.google.errorprone:*</exclude>
                    <exclude>com.google.j2objc:*</exclude>
                    <exclude>org.codehaus.mojo:*</exclude>
                    <exclude>org.jspecify:*</exclude>
                    <!-- Messages of other services. -->
                    <exclude>com.google.api.grpc:*</exclude>
                    <exclude>org.jetbrains:annotations</exclude>
                  </excludes>
                </artifactSet>
                <relocations>
                  <relocation>
                    <pattern>io.holdfast.api</pattern>
                    <shadedPattern>${shaded.package}.api</shadedPattern>
                  </relocation>
                  <relocation>
                    <pattern>io.holdfast.formats</pattern>
                    <shadedPattern>${shaded.package}.formats</shadedPattern>
                  </relocation>
                  <relocation>
                    <pattern>org.objectweb.asm</pattern>
                    <shadedPattern>${shaded.package}.asm</shadedPattern>
                  </relocation>
                  <relocation>
                    <pattern>org.yaml.snakeyaml</pattern>
                    <shadedPattern>${shaded.package}.yaml</shadedPattern>
                  </relocation>
                  <relocation>
                    <pattern>io.grpc</pattern>
                    <shadedPattern>${shaded.package}.grpc</shadedPattern>
                  </relocation>
                  <relocation>
                    <pattern>io.perfmark</pattern>
                    <shadedPattern>${shaded.package}.perfmark</shadedPattern>
                  </relocation>
                  <relocation>
                    <pattern>com.google</pattern>
                    <shadedPattern>${shaded.package}.google</shadedPattern>
                  </relocation>
                  <relocation>
                    <pattern>android.annotation</pattern>
                    <shadedPattern>${shaded.package}.android</shadedPattern>
                  </relocation>
                  <relocation>
                    <pattern>okio</pattern>
                    <shadedPattern>${shaded.package}.okio</shadedPattern>
                  </relocation>
                  <relocation>
                    <pattern>kotlin</pattern>
                    <shadedPattern>${shaded.package}.kotlin</shadedPattern>
                  </relocation>
                </relocations>
                <filters>
                  <filter>
                    <artifact>*:*</artifact>
                    <excludes>
                      <exclude>META-INF/maven/**</exclude>
                      <exclude>META-INF/proguard/**</exclude>
                      <exclude>META-INF/*.kotlin_module</exclude>
                      <!-- These are not relocated, and would replace the classes of the application in an uber-jar. -->
                      <exclude>META-INF/versions/**</exclude>
                      <exclude>module-info.class</exclude>
                      <exclude>kotlin/**/*.kotlin_builtins</exclude>
                      <exclude>**/*.kotlin_metadata</exclude>
                      <!-- Nothing here is a server. -->
                      <exclude>META-INF/services/io.grpc.ServerProvider</exclude>
                      <exclude>**/*.proto</exclude>
                    </excludes>
                  </filter>
                </filters>
                <transformers>
                  <transformer
                      implementation="org.apache.maven.plugins.shade.resource.ServicesResourceTransformer"/>
                </transformers>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.xolstice.maven.plugins</groupId>
          <artifactId>protobuf-maven-plugin</artifactId>
          <version>${protobuf-plugin.version}</version>
          <configuration>
            <protocArtifact>com.google.protobuf:protoc:${protobuf.version}:exe:${os.detected.classifier}</protocArtifact>
            <pluginId>grpc-java</pluginId>
            <pluginArtifact>io.grpc:protoc-gen-grpc-java:${grpc.version}:exe:${os.detected.classifier}</pluginArtifact>
            <pluginParameter>@generated=omit</pluginParameter>
            <!-- Without, every build would compile all modules anew. -->
            <checkStaleness>true</checkStaleness>
          </configuration>
          <executions>
            <execution>
              <goals>
                <goal>compile</goal>
                <goal>compile-custom</goal>
              </goals>
            </execution>
          </executions>
        </plugin>
      </plugins>
    </pluginManagement>
    <extensions>
      <extension>
        <groupId>kr.motd.maven</groupId>
        <artifactId>os-maven-plugin</artifactId>
        <version>${os-plugin.version}</version>
      </extension>
    </extensions>
    <plugins>
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <version>${spotless-plugin.version}</version>
        <configuration>
          <java>
            <includes>
              <include>src/*/java/**/*.java</include>
              <!-- The examples are not modules. -->
              <include>examples/*/src/*/java/**/*.java</include>
            </includes>
            <googleJavaFormat>
              <version>${google-java-format.version}</version>
            </googleJavaFormat>
          </java>
        </configuration>
        <executions>
          <execution>
            <phase>${format.check.phase}</phase>
            <goals>
              <goal>check</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- "mvnw verify" without the executions that "mvnw test" runs; .ci/run calls one after the other. -->
    <profile>
      <id>long-suites</id>
      <modules>
        <module>integration-tests/benchmarks</module>
      </modules>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <artifactId>maven-surefire-plugin</artifactId>
              <executions>
                <execution>
                  <id>default-test</id>
                  <configuration>
                    <skipTests>true</skipTests>
                  </configuration>
                </execution>
              </executions>
            </plugin>
          </plugins>
        </pluginManagement>
      </build>
    </profile>
    <!-- Looks for mistakes in the files that lint.files names; see .ci/lint. -->
    <profile>
      <id>lint</id>
      <properties>
        <!-- A regular expression for names, each with its last folder. -->
        <lint.files>.*</lint.files>
        <format.check.phase>validate</format.check.phase>
        <spring.tests.compile.phase>test-compile</spring.tests.compile.phase>
      </properties>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-compiler-plugin</artifactId>
            <configuration>
              <!-- Runs in Maven's JVM, where javac is already warm; .mvn/jvm.config opens javac to it. -->
              <annotationProcessorPaths>
                <path>
                  <groupId>com.google.errorprone</groupId>
                  <artifactId>error_prone_core</artifactId>
                  <version>${error-prone.version}</version>
                </path>
              </annotationProcessorPaths>
              <compilerArgs combine.children="append">
                <arg>-XDcompilePolicy=simple</arg>
                <arg>--should-stop=ifError=FLOW</arg>
                <!-- Off: what only concerns form, and futures whose failures are told elsewhere. -->
                <arg>-Xplugin:ErrorProne -XepExcludedPaths:.*/generated-sources/.*|(?!.*/(${lint.files})[.]java$).* -Xep:FutureReturnValueIgnored:OFF -Xep:MissingSummary:OFF -Xep:StringConcatToTextBlock:OFF -Xep:OperatorPrecedence:OFF -Xep:ArrayRecordComponent:OFF</arg>
              </compilerArgs>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- With -DskipTests, compiles only the tests that other modules depend on. For "holdfast install-libraries". -->
    <profile>
      <id>without-tests</id>
      <properties>
        <maven.test.skip>true</maven.test.skip>
      </properties>
    </profile>
    <!-- Jars with sources and Javadoc beside those that applications use, and the license in each library. -->
    <profile>
      <id>publish</id>
      <properties>
        <doclint>all,-missing</doclint>
      </properties>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-resources-plugin</artifactId>
            <executions>
              <execution>
                <id>license</id>
                <phase>process-resources</phase>
                <goals>
                  <goal>copy-resources</goal>
                </goals>
                <configuration>
                  <outputDirectory>${project.build.outputDirectory}/META-INF</outputDirectory>
                  <resources>
                    <resource>
                      <directory>${maven.multiModuleProjectDirectory}</directory>
                      <includes>
                        <include>LICENSE</include>
                      </includes>
                    </resource>
                  </resources>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-source-plugin</artifactId>
            <version>3.5.0</version>
            <executions>
              <execution>
                <goals>
                  <goal>jar-no-fork</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-javadoc-plugin</artifactId>
            <version>3.12.0</version>
            <configuration>
              <excludePackageNames>*.internal,*.internal.*,*.inject</excludePackageNames>
              <!-- The class path: as an automatic module, a library would not see all its dependencies. -->
              <legacyMode>true</legacyMode>
              <detectOfflineLinks>false</detectOfflineLinks>
              <additionalJOptions>-J-XX:TieredStopAtLevel=1,-J-XX:+UseSerialGC</additionalJOptions>
            </configuration>
            <executions>
              <execution>
                <goals>
                  <goal>jar</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- For "src/main/packaging/build release": the packages, and an SBOM and third-party notices for each artifact. -->
    <profile>
      <id>release</id>
      <modules>
        <module>src/main/packaging</module>
      </modules>
      <properties>
        <maven.test.skip>true</maven.test.skip>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.cyclonedx</groupId>
            <artifactId>cyclonedx-maven-plugin</artifactId>
            <version>2.9.3</version>
            <configuration>
              <outputFormat>json</outputFormat>
              <outputName>sbom.cdx</outputName>
              <includeProvidedScope>false</includeProvidedScope>
            </configuration>
            <executions>
              <execution>
                <!-- Before shading removes the bundled libraries from the pom. -->
                <phase>prepare-package</phase>
                <goals>
                  <goal>makeBom</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>license-maven-plugin</artifactId>
            <version>2.11.1</version>
            <configuration>
              <outputDirectory>${project.build.directory}/notices</outputDirectory>
              <acceptPomPackaging>true</acceptPomPackaging>
              <excludedScopes>test,provided</excludedScopes>
              <excludedGroups>${project.groupId}</excludedGroups>
              <failOnMissing>true</failOnMissing>
              <force>true</force>
            </configuration>
            <executions>
              <execution>
                <phase>prepare-package</phase>
                <goals>
                  <goal>add-third-party</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>build-helper-maven-plugin</artifactId>
            <version>3.9.1</version>
            <executions>
              <execution>
                <goals>
                  <goal>attach-artifact</goal>
                </goals>
                <configuration>
                  <artifacts>
                    <artifact>
                      <file>${project.build.directory}/notices/THIRD-PARTY.txt</file>
                      <classifier>third-party</classifier>
                      <type>txt</type>
                    </artifact>
                  </artifacts>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- For the scripts in integration-tests/benchmarks. -->
    <profile>
      <id>benchmarks</id>
      <modules>
        <module>integration-tests/benchmarks</module>
      </modules>
    </profile>
    <!-- A chunk of seeds that no run has had yet, into server/app/src/test/soak-ledger.md. -->
    <profile>
      <id>soak</id>
      <properties>
        <excludedGroups>none</excludedGroups>
        <test>ServerSimulationSoak</test>
        <surefire.failIfNoSpecifiedTests>false</surefire.failIfNoSpecifiedTests>
      </properties>
    </profile>
  </profiles>
</project>
