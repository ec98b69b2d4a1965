<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.holdfast</groupId>
    <artifactId>holdfast-parent</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>holdfast-server</artifactId>
  <name>Holdfast server</name>

  <properties>
    <holdfast.simulations.skip>false</holdfast.simulations.skip>
    <!-- A program, no library. -->
    <maven.javadoc.skip>true</maven.javadoc.skip>
    <maven.source.skip>true</maven.source.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
    <!-- For the packages, the image and holdfast-testing. -->
    <holdfast.licenses.file>${project.build.directory}/licenses/libraries.txt</holdfast.licenses.file>
    <holdfast.licenses.preface>server.txt</holdfast.licenses.preface>
    <holdfast.licenses.excluded>io.quarkus:quarkus-ide-launcher</holdfast.licenses.excluded>
    <!-- Keeps target/quarkus-app, and with it the launcher's class cache; see runtimes.sh. -->
    <holdfast.server.package.skip>false</holdfast.server.package.skip>
    <!-- The tests that need a JVM of their own belong to the long suites; "check" sets it to test. -->
    <tests.separate.phase>integration-test</tests.separate.phase>
    <!-- Four test classes at a time share one JVM, so that the server's code is loaded and compiled once. -->
    <tests.quick.forks>1</tests.quick.forks>
    <tests.parallel>
      junit.jupiter.execution.parallel.enabled = true
      junit.jupiter.execution.parallel.mode.classes.default = concurrent
      junit.jupiter.execution.parallel.config.strategy = fixed
      junit.jupiter.execution.parallel.config.fixed.parallelism = 4
      junit.jupiter.execution.parallel.config.fixed.max-pool-size = 4
    </tests.parallel>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.holdfast</groupId>
      <artifactId>holdfast-member</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.holdfast</groupId>
      <artifactId>holdfast-configuration</artifactId>
      <version>${project.version}</version>
    </dependency>
    <!-- Only for the assembly of the program's commands; ArchitectureTest enforces that. -->
    <dependency>
      <groupId>io.holdfast</groupId>
      <artifactId>holdfast-cli</artifactId>
      <version>${project.version}</version>
    </dependency>
    <!-- Builds the image from src/main/docker when quarkus.container-image.build is asked for. -->
    <dependency>
      <groupId>io.quarkus</groupId>
      <artifactId>quarkus-container-image-docker</artifactId>
    </dependency>
    <!-- The configuration file. -->
    <dependency>
      <groupId>org.yaml</groupId>
      <artifactId>snakeyaml</artifactId>
    </dependency>
    <!-- For ClientJar. -->
    <dependency>
      <groupId>org.ow2.asm</groupId>
      <artifactId>asm</artifactId>
    </dependency>
    <!-- Seeds, the Raft simulation, simulated disks and sample files. -->
    <dependency>
      <groupId>io.holdfast</groupId>
      <artifactId>holdfast-common</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.holdfast</groupId>
      <artifactId>holdfast-raft</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.holdfast</groupId>
      <artifactId>holdfast-store</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.holdfast</groupId>
      <artifactId>holdfast-support</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <!-- The new name of quarkus-junit5. See the surefire execution "quarkus". -->
    <dependency>
      <groupId>io.quarkus</groupId>
      <artifactId>quarkus-junit</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.tngtech.archunit</groupId>
      <artifactId>archunit-junit5</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- Properties checked over random inputs that shrink to the smallest failure. -->
    <dependency>
      <groupId>net.jqwik</groupId>
      <artifactId>jqwik</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <resources>
      <resource>
        <directory>src/main/resources</directory>
        <excludes>
          <exclude>io/holdfast/server/version.properties</exclude>
        </excludes>
      </resource>
      <resource>
        <directory>src/main/resources</directory>
        <filtering>true</filtering>
        <includes>
          <include>io/holdfast/server/version.properties</include>
        </includes>
      </resource>
    </resources>
    <plugins>
      <!-- For version.properties. -->
      <plugin>
        <groupId>io.github.git-commit-id</groupId>
        <artifactId>git-commit-id-maven-plugin</artifactId>
      </plugin>
      <!-- The console's code editor; version 5 needs no bundler and no inline styles. As a dependency, Quarkus
           would serve the whole jar, and respond with 405 to a POST to any unknown path. -->
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <version>${dependency-plugin.version}</version>
        <executions>
          <execution>
            <id>code-editor</id>
            <phase>generate-resources</phase>
            <goals>
              <goal>unpack</goal>
            </goals>
            <configuration>
              <artifactItems>
                <artifactItem>
                  <groupId>org.webjars.npm</groupId>
                  <artifactId>codemirror</artifactId>
                  <version>${codemirror.version}</version>
                  <overWrite>true</overWrite>
                  <includes>**/LICENSE,**/lib/codemirror.*,**/yaml.js,**/javascript.js,**/properties.js,**/trailingspace.js</includes>
                  <fileMappers>
                    <org.codehaus.plexus.components.io.filemappers.FlattenFileMapper/>
                  </fileMappers>
                  <outputDirectory>${project.build.outputDirectory}/io/holdfast/server/console/codemirror</outputDirectory>
                </artifactItem>
              </artifactItems>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <id>licenses</id>
            <goals>
              <goal>run</goal>
            </goals>
          </execution>
          <execution>
            <id>editor-license</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <concat destfile="${project.build.directory}/licenses/THIRD-PARTY.txt" encoding="UTF-8" outputencoding="UTF-8">
                  <file file="${holdfast.licenses.file}"/>
                  <string value="${line.separator}[CodeMirror ${codemirror.version}]${line.separator}${line.separator}"/>
                  <file file="${project.build.outputDirectory}/io/holdfast/server/console/codemirror/LICENSE"/>
                </concat>
                <copy file="${project.basedir}/../../LICENSE" todir="${project.build.directory}/licenses"/>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- The judges over histories, for the scenarios on real processes too. -->
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <id>history</id>
            <goals>
              <goal>test-jar</goal>
            </goals>
            <configuration>
              <includes>
                <include>io/holdfast/history/**</include>
              </includes>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- At build time rather than by the Quarkus extension, which would cost every start. -->
      <plugin>
        <groupId>io.smallrye</groupId>
        <artifactId>smallrye-open-api-maven-plugin</artifactId>
        <version>${smallrye-open-api.version}</version>
        <executions>
          <execution>
            <goals>
              <goal>generate-schema</goal>
            </goals>
            <configuration>
              <outputDirectory>${project.build.outputDirectory}/io/holdfast/server/app/openapi</outputDirectory>
              <outputFileTypeFilter>JSON</outputFileTypeFilter>
              <!-- Most resources are in the modules member and configuration. -->
              <scanPackages>io.holdfast.server</scanPackages>
              <filter>io.holdfast.server.app.openapi.OpenApiFilter</filter>
              <scanners>JAX-RS</scanners>
              <systemPropertyVariables>
                <mp.openapi.extensions.smallrye.defaultProduces>application/json</mp.openapi.extensions.smallrye.defaultProduces>
                <mp.openapi.extensions.smallrye.sorted-parameters.enable>false</mp.openapi.extensions.smallrye.sorted-parameters.enable>
              </systemPropertyVariables>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>io.quarkus</groupId>
        <artifactId>quarkus-maven-plugin</artifactId>
        <executions>
          <execution>
            <goals>
              <goal>build</goal>
            </goals>
            <configuration>
              <skip>${holdfast.server.package.skip}</skip>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <!-- It would load every test class twice, in every fork. -->
          <classpathDependencyExcludes>io.quarkus:quarkus-junit,io.quarkus:quarkus-junit-config</classpathDependencyExcludes>
        </configuration>
        <executions>
          <execution>
            <id>default-test</id>
            <configuration>
              <excludedGroups>${excludedGroups},quarkus</excludedGroups>
              <properties>
                <configurationParameters>${tests.parallel}</configurationParameters>
              </properties>
            </configuration>
          </execution>
          <!-- The @QuarkusTests, in one fork so that the application is built once. -->
          <execution>
            <id>quarkus</id>
            <phase>${tests.separate.phase}</phase>
            <goals>
              <goal>test</goal>
            </goals>
            <configuration>
              <groups>quarkus</groups>
              <includes>
                <include>io/holdfast/server/rest/**/*Test.java</include>
                <include>io/holdfast/server/grpc/**/*Test.java</include>
              </includes>
              <includeJUnit5Engines>junit-jupiter</includeJUnit5Engines>
              <classpathDependencyExcludes combine.self="override"/>
              <systemPropertyVariables>
                <java.util.logging.manager>org.jboss.logmanager.LogManager</java.util.logging.manager>
                <!-- As in ServerProcess. -->
                <vertx.disableURIValidation>true</vertx.disableURIValidation>
              </systemPropertyVariables>
            </configuration>
          </execution>
          <!-- What measures how much is kept for others, with nothing beside it. -->
          <execution>
            <id>alone</id>
            <phase>${tests.separate.phase}</phase>
            <goals>
              <goal>test</goal>
            </goals>
            <configuration>
              <groups>alone</groups>
              <includeJUnit5Engines>junit-jupiter</includeJUnit5Engines>
              <excludedGroups>soak</excludedGroups>
            </configuration>
          </execution>
          <execution>
            <id>slow</id>
            <goals>
              <goal>test</goal>
            </goals>
            <configuration>
              <properties>
                <configurationParameters>${tests.parallel}</configurationParameters>
              </properties>
            </configuration>
          </execution>
          <execution>
            <id>every-seed</id>
            <goals>
              <goal>test</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <classpathDependencyExcludes>io.quarkus:quarkus-junit,io.quarkus:quarkus-junit-config</classpathDependencyExcludes>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- The launcher builds with maven.test.skip, and the driver then has no test jar. -->
    <profile>
      <id>with-tests</id>
      <activation>
        <property>
          <name>!maven.test.skip</name>
        </property>
      </activation>
      <dependencies>
        <!-- The DNS server for tests of SRV discovery. -->
        <dependency>
          <groupId>io.holdfast</groupId>
          <artifactId>holdfast-driver</artifactId>
          <version>${project.version}</version>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
