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

  <artifactId>holdfast-compatibility</artifactId>
  <name>Holdfast compatibility with etcd</name>
  <description>The same calls to a real etcd and to Holdfast, every answer compared</description>

  <dependencies>
    <dependency>
      <groupId>io.holdfast</groupId>
      <artifactId>holdfast-harness</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.holdfast</groupId>
      <artifactId>holdfast-api</artifactId>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-netty</artifactId>
    </dependency>
    <dependency>
      <groupId>com.google.protobuf</groupId>
      <artifactId>protobuf-java-util</artifactId>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <properties>
    <!-- How many random calls DifferentialIT compares. -->
    <holdfast.differential.operations>10000</holdfast.differential.operations>
    <!-- How many pairs of stores share them. -->
    <holdfast.differential.pairs>2</holdfast.differential.pairs>
  </properties>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <systemPropertyVariables>
            <holdfast.differential.operations>${holdfast.differential.operations}</holdfast.differential.operations>
            <holdfast.differential.pairs>${holdfast.differential.pairs}</holdfast.differential.pairs>
          </systemPropertyVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- Half an hour or more, on two cores. In parts: -Dholdfast.differential.operations=100000, another seed each. -->
    <profile>
      <id>soak</id>
      <properties>
        <holdfast.differential.operations>1000000</holdfast.differential.operations>
        <holdfast.differential.pairs>4</holdfast.differential.pairs>
      </properties>
    </profile>
  </profiles>
</project>
