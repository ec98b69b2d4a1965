<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.holdfast</groupId>
    <artifactId>holdfast-spring-tests</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>

  <artifactId>holdfast-spring-boot-3-tests</artifactId>
  <name>Holdfast on Spring Boot 3</name>

  <properties>
    <tested.boot>${spring-boot-3.version}</tested.boot>
    <tested.cloud>4.3.3</tested.cloud>
    <!-- The whole suite runs on Boot 4. -Dtests.slow=process runs it here too. -->
    <tests.slow>contract</tests.slow>
  </properties>

  <dependencies>
    <!-- As docs/java/jdbc.md requires on Boot 3. -->
    <dependency>
      <groupId>com.h2database</groupId>
      <artifactId>h2</artifactId>
      <version>2.4.240</version>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
