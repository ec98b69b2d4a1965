<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.holdfast</groupId>
    <artifactId>holdfast-parent</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../../pom.xml</relativePath>
  </parent>
  <artifactId>holdfast-openfeature</artifactId>
  <name>Holdfast provider for OpenFeature</name>
  <description>An OpenFeature provider that evaluates feature flags stored in Holdfast</description>

  <dependencies>
    <dependency>
      <groupId>dev.openfeature</groupId>
      <artifactId>sdk</artifactId>
      <version>${openfeature.version}</version>
    </dependency>
    <!-- The parser that the store uses too. It is bundled below, so applications do not get it. -->
    <dependency>
      <groupId>io.holdfast</groupId>
      <artifactId>holdfast-formats</artifactId>
      <optional>true</optional>
    </dependency>
    <!-- Parses flag definitions. -->
    <dependency>
      <groupId>com.google.code.gson</groupId>
      <artifactId>gson</artifactId>
    </dependency>
    <!-- MurmurHash3, by which flagd assigns users to variants. -->
    <dependency>
      <groupId>commons-codec</groupId>
      <artifactId>commons-codec</artifactId>
    </dependency>
    <!-- An application has either the ConfigSource and CDI, or the starter and Spring Boot. -->
    <dependency>
      <groupId>io.holdfast</groupId>
      <artifactId>holdfast-config-source</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>jakarta.enterprise</groupId>
      <artifactId>jakarta.enterprise.cdi-api</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.eclipse.microprofile.config</groupId>
      <artifactId>microprofile-config-api</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>io.holdfast</groupId>
      <artifactId>holdfast-spring-boot-starter</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-autoconfigure</artifactId>
      <version>${spring-boot-3.version}</version>
      <scope>provided</scope>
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
          <!-- Otherwise a repeated build would keep the classes that the last one bundled. -->
          <forceCreation>true</forceCreation>
          <archive>
            <manifestEntries>
              <Automatic-Module-Name>io.holdfast.openfeature</Automatic-Module-Name>
            </manifestEntries>
          </archive>
        </configuration>
      </plugin>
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
              <excludes>
                <!-- Quarkus would warn that Spring's annotations are missing. -->
                <exclude>**/FlagsAutoConfiguration*.class</exclude>
              </excludes>
            </fileSet>
          </fileSets>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-shade-plugin</artifactId>
        <executions>
          <execution>
            <id>flags</id>
            <phase>package</phase>
            <goals>
              <goal>shade</goal>
            </goals>
            <configuration>
              <createDependencyReducedPom>false</createDependencyReducedPom>
              <artifactSet>
                <includes>
                  <include>io.holdfast:holdfast-formats</include>
                </includes>
              </artifactSet>
              <filters>
                <filter>
                  <artifact>io.holdfast:holdfast-formats</artifact>
                  <includes>
                    <include>io/holdfast/formats/flags/**</include>
                    <include>io/holdfast/formats/text/WorkMeter*</include>
                  </includes>
                </filter>
              </filters>
              <relocations>
                <relocation>
                  <pattern>io.holdfast.formats</pattern>
                  <shadedPattern>io.holdfast.openfeature.shaded.formats</shadedPattern>
                </relocation>
              </relocations>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
