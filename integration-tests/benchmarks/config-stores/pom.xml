<?xml version="1.0" encoding="UTF-8"?>
<!-- The class paths of compare-with-config-stores.sh, a profile for each client. It is not part of the build, which has other versions. -->
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.holdfast</groupId>
  <artifactId>holdfast-benchmarks-config-stores</artifactId>
  <version>0.1.0-SNAPSHOT</version>
  <packaging>pom</packaging>

  <dependencies>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-nop</artifactId>
      <version>2.0.20</version>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <version>3.11.0</version>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>nacos</id>
      <dependencies>
        <dependency>
          <groupId>com.alibaba.nacos</groupId>
          <artifactId>nacos-client</artifactId>
          <version>3.0.3</version>
        </dependency>
      </dependencies>
    </profile>
    <profile>
      <id>central-dogma</id>
      <dependencies>
        <dependency>
          <groupId>com.linecorp.centraldogma</groupId>
          <artifactId>centraldogma-client-armeria</artifactId>
          <version>0.61.0</version>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
