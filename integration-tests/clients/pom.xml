<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.holdfast</groupId>
    <artifactId>holdfast-integration-tests</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>

  <artifactId>holdfast-clients</artifactId>
  <name>Holdfast clients</name>
  <description>Clients of etcd, unmodified, and a program that relies on one; a module of its own because the Java one needs another Netty and Vert.x than the platform's</description>

  <properties>
    <tests.slow.forks>1</tests.slow.forks>
    <jetcd.version>0.8.7</jetcd.version>
    <!-- What this jetcd was built with, gRPC apart, which it takes from the platform. -->
    <jetcd.netty.version>4.2.15.Final</jetcd.netty.version>
    <jetcd.vertx.version>5.1.2</jetcd.vertx.version>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.netty</groupId>
        <artifactId>netty-bom</artifactId>
        <version>${jetcd.netty.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.vertx</groupId>
        <artifactId>vertx-core</artifactId>
        <version>${jetcd.vertx.version}</version>
      </dependency>
      <dependency>
        <groupId>io.vertx</groupId>
        <artifactId>vertx-grpc</artifactId>
        <version>${jetcd.vertx.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>io.holdfast</groupId>
      <artifactId>holdfast-harness</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <!-- The client that most Java users of etcd have: it must work unmodified. -->
    <dependency>
      <groupId>io.etcd</groupId>
      <artifactId>jetcd-core</artifactId>
      <version>${jetcd.version}</version>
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
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <systemPropertyVariables>
            <holdfast.root>${maven.multiModuleProjectDirectory}</holdfast.root>
          </systemPropertyVariables>
          <environmentVariables>
            <HOLDFAST_BUILD>never</HOLDFAST_BUILD>
          </environmentVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
