<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.holdfast</groupId>
    <artifactId>holdfast-parent</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>

  <artifactId>holdfast-integration-tests</artifactId>
  <name>Holdfast integration tests</name>
  <packaging>pom</packaging>

  <properties>
    <!-- A release builds the harness, because the tests of some libraries use it. -->
    <maven.deploy.skip>true</maven.deploy.skip>
  </properties>

  <modules>
    <module>manual</module>
    <module>demo</module>
    <module>harness</module>
    <module>driver</module>
    <module>scenarios</module>
    <module>compatibility</module>
    <module>clients</module>
    <module>runtimes/java-se</module>
    <module>runtimes/quarkus</module>
    <module>runtimes</module>
    <module>config-tck</module>
    <module>schema-verdicts</module>
    <module>logs</module>
    <module>adapters</module>
    <module>guides/quarkus</module>
    <module>guides/spring</module>
    <module>rollouts</module>
    <module>journey</module>
    <module>spring/kotlin</module>
    <module>spring</module>
    <module>releases</module>
  </modules>

  <profiles>
    <profile>
      <id>lint</id>
      <modules>
        <module>examples-lint</module>
      </modules>
    </profile>
  </profiles>
</project>
