<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <!-- Without a parent, whose versions of Vert.x, Netty and Jackson fit only the server's Quarkus.
       OnNewestQuarkusIT builds it. -->
  <groupId>io.holdfast</groupId>
  <artifactId>holdfast-runtimes-newest-quarkus</artifactId>
  <version>1</version>
  <name>The portable application on the newest Quarkus</name>

  <properties>
    <newest.quarkus.version>4.0.2.1</newest.quarkus.version>
    <maven.compiler.release>21</maven.compiler.release>
    <maven.compiler.parameters>true</maven.compiler.parameters>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.quarkus.platform</groupId>
        <artifactId>quarkus-bom</artifactId>
        <version>${newest.quarkus.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <!-- The test provides this checkout's jar under a version that no other repository has. -->
    <dependency>
      <groupId>io.holdfast</groupId>
      <artifactId>holdfast-config-source</artifactId>
      <version>0-checkout</version>
    </dependency>
    <!-- The only extension, so that the application builds on any release. -->
    <dependency>
      <groupId>io.quarkus</groupId>
      <artifactId>quarkus-rest</artifactId>
      <exclusions>
        <!-- A conditional dependency, which Quarkus would download although the application has no Kotlin. -->
        <exclusion>
          <groupId>io.quarkus</groupId>
          <artifactId>quarkus-rest-kotlin</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.eclipse.microprofile.fault-tolerance</groupId>
      <artifactId>microprofile-fault-tolerance-api</artifactId>
      <version>4.1.2</version>
    </dependency>
    <!-- For HealthResource. -->
    <dependency>
      <groupId>org.eclipse.microprofile.health</groupId>
      <artifactId>microprofile-health-api</artifactId>
      <version>4.0.2</version>
    </dependency>
    <dependency>
      <groupId>io.smallrye</groupId>
      <artifactId>smallrye-health</artifactId>
      <version>4.3.0</version>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.eclipse.parsson</groupId>
      <artifactId>parsson</artifactId>
    </dependency>
  </dependencies>

  <build>
    <directory>../target/newest-quarkus</directory>
    <resources>
      <resource>
        <directory>../src/main/resources</directory>
      </resource>
      <resource>
        <directory>src/main/resources</directory>
      </resource>
    </resources>
    <plugins>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <version>3.16.0</version>
        <configuration>
          <!-- The portable application, its part for SmallRye Config, and what this module adds. -->
          <compileSourceRoots>
            <root>${project.basedir}/../src/main/java</root>
            <root>${project.basedir}/../src/smallrye/java</root>
            <root>${project.basedir}/src/main/java</root>
          </compileSourceRoots>
        </configuration>
      </plugin>
      <plugin>
        <groupId>io.quarkus</groupId>
        <artifactId>quarkus-maven-plugin</artifactId>
        <version>${newest.quarkus.version}</version>
        <executions>
          <execution>
            <phase>process-classes</phase>
            <goals>
              <goal>build</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
