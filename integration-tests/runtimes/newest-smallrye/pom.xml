<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <!-- Without a parent: the versions that it manages are those of the server's Quarkus. -->
  <groupId>io.holdfast</groupId>
  <artifactId>holdfast-runtimes-newest-smallrye</artifactId>
  <version>1</version>
  <name>The libraries of the newest SmallRye Config</name>
  <packaging>pom</packaging>

  <properties>
    <newest.smallrye.version>4.2.2</newest.smallrye.version>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.smallrye.config</groupId>
      <artifactId>smallrye-config</artifactId>
      <version>${newest.smallrye.version}</version>
    </dependency>
    <dependency>
      <groupId>io.smallrye.config</groupId>
      <artifactId>smallrye-config-validator</artifactId>
      <version>${newest.smallrye.version}</version>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <version>3.11.0</version>
        <executions>
          <execution>
            <phase>package</phase>
            <goals>
              <goal>copy-dependencies</goal>
            </goals>
            <configuration>
              <outputDirectory>${project.basedir}/../target/newest-smallrye</outputDirectory>
              <includeScope>runtime</includeScope>
              <includeGroupIds>io.smallrye</includeGroupIds>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
