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

  <artifactId>holdfast-config-source</artifactId>
  <name>Holdfast ConfigSource</name>
  <description>A MicroProfile ConfigSource with live values from Holdfast or etcd</description>

  <properties>
    <!-- Whoever only runs the programs need not wait for the relocated jar. -->
    <holdfast.relocated.skip>false</holdfast.relocated.skip>
    <shaded.package>io.holdfast.config.shaded</shaded.package>
    <!-- Each fork starts and warms up its own store. -->
    <tests.slow.forks>3</tests.slow.forks>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.holdfast</groupId>
      <artifactId>holdfast-driver</artifactId>
    </dependency>
    <dependency>
      <groupId>io.holdfast</groupId>
      <artifactId>holdfast-formats</artifactId>
    </dependency>
    <dependency>
      <groupId>io.holdfast</groupId>
      <artifactId>holdfast-config-core</artifactId>
    </dependency>
    <!-- The specification implemented here; the runtime brings the implementation. -->
    <dependency>
      <groupId>org.eclipse.microprofile.config</groupId>
      <artifactId>microprofile-config-api</artifactId>
      <scope>provided</scope>
    </dependency>
    <!-- The implementation in Quarkus, Open Liberty and WildFly; only there is it used. -->
    <dependency>
      <groupId>io.smallrye.config</groupId>
      <artifactId>smallrye-config</artifactId>
      <scope>provided</scope>
      <optional>true</optional>
    </dependency>
    <!-- Where there is a CDI container, it tells when the application's Config is complete. -->
    <dependency>
      <groupId>jakarta.enterprise</groupId>
      <artifactId>jakarta.enterprise.cdi-api</artifactId>
      <scope>provided</scope>
      <optional>true</optional>
    </dependency>
    <!-- For the annotation StaticInitSafe alone; tests run without it. -->
    <dependency>
      <groupId>io.quarkus</groupId>
      <artifactId>quarkus-core</artifactId>
      <scope>provided</scope>
      <optional>true</optional>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <!-- The connection pool of Quarkus, which gets new credentials where it is present. -->
    <dependency>
      <groupId>io.agroal</groupId>
      <artifactId>agroal-pool</artifactId>
      <scope>provided</scope>
      <optional>true</optional>
    </dependency>
    <!-- Only WildFly's service container reports that a failed deployment is removed. -->
    <dependency>
      <groupId>org.jboss.msc</groupId>
      <artifactId>jboss-msc</artifactId>
      <version>1.4.13.Final</version>
      <scope>provided</scope>
      <optional>true</optional>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <!-- Where these are present, they show how old the configuration may be. -->
    <dependency>
      <groupId>org.eclipse.microprofile.health</groupId>
      <artifactId>microprofile-health-api</artifactId>
      <scope>provided</scope>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>io.micrometer</groupId>
      <artifactId>micrometer-core</artifactId>
      <scope>provided</scope>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>io.holdfast</groupId>
      <artifactId>holdfast-driver</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.holdfast</groupId>
      <artifactId>holdfast-harness</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <!-- A container with portable extensions, as Open Liberty and WildFly have it. -->
    <dependency>
      <groupId>org.jboss.weld.se</groupId>
      <artifactId>weld-se-core</artifactId>
      <version>${weld.version}</version>
      <scope>test</scope>
    </dependency>
    <!-- Documents are read as its YAML files are. -->
    <dependency>
      <groupId>io.smallrye.config</groupId>
      <artifactId>smallrye-config-source-yaml</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- A library whose bean declares properties, for the tests of schemas. -->
    <dependency>
      <groupId>io.smallrye</groupId>
      <artifactId>smallrye-jwt</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- Where it is present, mappings are checked by the rules of Bean Validation. -->
    <dependency>
      <groupId>io.smallrye.config</groupId>
      <artifactId>smallrye-config-validator</artifactId>
      <scope>provided</scope>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>jakarta.validation</groupId>
      <artifactId>jakarta.validation-api</artifactId>
      <scope>provided</scope>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>org.hibernate.validator</groupId>
      <artifactId>hibernate-validator</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.glassfish.expressly</groupId>
      <artifactId>expressly</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>jakarta.servlet</groupId>
      <artifactId>jakarta.servlet-api</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <!-- The jar of the last build already holds libraries, of which parts were taken out. -->
          <forceCreation>true</forceCreation>
          <archive>
            <manifestEntries>
              <Automatic-Module-Name>io.holdfast.config</Automatic-Module-Name>
            </manifestEntries>
          </archive>
        </configuration>
      </plugin>
      <!-- Quarkus then looks for beans in this library's own classes only, not in those it brings. -->
      <plugin>
        <groupId>io.smallrye</groupId>
        <artifactId>jandex-maven-plugin</artifactId>
        <configuration>
          <!-- Older versions of Quarkus cannot read later formats. -->
          <indexVersion>11</indexVersion>
          <processDefaultFileSet>false</processDefaultFileSet>
          <fileSets>
            <fileSet>
              <directory>${project.build.outputDirectory}</directory>
              <!-- The beans and their annotations. Other classes extend types that are relocated
                   later, or optional, and each would be a warning in an application's build. -->
              <includes>
                <include>io/holdfast/config/LiveConfig.class</include>
                <include>io/holdfast/config/PinnedConfig.class</include>
                <include>io/holdfast/config/RefreshScoped.class</include>
                <include>io/holdfast/config/inject/ApplicationStart.class</include>
                <include>io/holdfast/config/inject/FollowInterceptor.class</include>
                <include>io/holdfast/config/inject/FollowsConfig.class</include>
                <include>io/holdfast/config/inject/LiveProducer.class</include>
                <include>io/holdfast/config/inject/PinInterceptor.class</include>
                <!-- Without it WildFly does not see the health check that it adds. -->
                <include>io/holdfast/config/inject/PortableFollowing.class</include>
                <include>io/holdfast/config/inject/RequestInstances.class</include>
              </includes>
            </fileSet>
            <fileSet>
              <!-- A <dependency> would have to be packaged, which "mvnw test" does not do. -->
              <directory>${project.basedir}/../core/target/classes</directory>
              <includes>
                <include>io/holdfast/config/Live.class</include>
              </includes>
            </fileSet>
          </fileSets>
        </configuration>
      </plugin>
      <!-- What applications get: one jar with everything inside, under names of its own, so that it
           meets no other version of the same libraries. -->
      <plugin>
        <artifactId>maven-shade-plugin</artifactId>
        <executions>
          <execution>
            <id>bundle</id>
            <goals>
              <goal>shade</goal>
            </goals>
            <configuration>
              <relocations combine.children="append">
                <relocation>
                  <pattern>io.holdfast.driver</pattern>
                  <shadedPattern>io.holdfast.config.shaded.driver</shadedPattern>
                </relocation>
                <!-- Not below shaded.package, so that it is not shrunk. -->
                <relocation>
                  <pattern>io.holdfast.config.core</pattern>
                  <shadedPattern>io.holdfast.config.internal.core</shadedPattern>
                </relocation>
              </relocations>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- Three quarters of those libraries are never called: the jar becomes small. -->
      <plugin>
        <artifactId>maven-antrun-plugin</artifactId>
        <version>3.2.0</version>
        <dependencies>
          <dependency>
            <groupId>com.guardsquare</groupId>
            <artifactId>proguard-base</artifactId>
            <version>7.10.0</version>
          </dependency>
        </dependencies>
        <executions>
          <execution>
            <id>licenses</id>
            <goals>
              <goal>run</goal>
            </goals>
          </execution>
          <execution>
            <id>shrink</id>
            <phase>package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <skip>${holdfast.relocated.skip}</skip>
              <target>
                <ant antfile="${project.basedir}/../../driver/core/src/build/shrink.xml" inheritRefs="true">
                  <property name="jar" value="${project.build.directory}/${project.build.finalName}.jar"/>
                  <property name="libraries" value="${shaded.package}"/>
                  <property name="folder" value="${project.build.directory}/shrink"/>
                </ant>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <classpathDependencyExcludes>io.quarkus:quarkus-core</classpathDependencyExcludes>
        </configuration>
      </plugin>
      <!-- The tests with a real store. -->
      <plugin>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <classpathDependencyExcludes>io.quarkus:quarkus-core</classpathDependencyExcludes>
          <!-- Shading has made the folder of its reduced pom the module's own. -->
          <workingDirectory>${maven.multiModuleProjectDirectory}/config-source/microprofile</workingDirectory>
        </configuration>
        <executions>
          <execution>
            <id>etcd</id>
            <goals>
              <goal>integration-test</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- The core's interface Live is public API of this library. -->
    <profile>
      <id>publish</id>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-javadoc-plugin</artifactId>
            <configuration>
              <sourcepath>${project.build.sourceDirectory};${core.sources}</sourcepath>
              <excludePackageNames>*.internal,*.internal.*,*.inject,*.core,*.core.*</excludePackageNames>
            </configuration>
          </plugin>
          <plugin>
            <artifactId>maven-antrun-plugin</artifactId>
            <executions>
              <execution>
                <id>core-sources</id>
                <phase>verify</phase>
                <goals>
                  <goal>run</goal>
                </goals>
                <configuration>
                  <target>
                    <zip destfile="${project.build.directory}/${project.build.finalName}-sources.jar"
                         basedir="${core.sources}" update="true"/>
                  </target>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
      <properties>
        <core.sources>${maven.multiModuleProjectDirectory}/config-source/core/src/main/java</core.sources>
      </properties>
    </profile>
  </profiles>
</project>
