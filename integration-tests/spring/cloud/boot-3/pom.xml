<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.holdfast</groupId>
    <artifactId>holdfast-spring-cloud-tests</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>

  <artifactId>holdfast-spring-cloud-boot-3-tests</artifactId>
  <name>Holdfast with Spring Cloud on Boot 3</name>

  <properties>
    <tested.boot>${spring-boot-3.version}</tested.boot>
    <tested.cloud>4.3.3</tested.cloud>
    <tested.train>2025.0.0</tested.train>
    <tested.config>4.3.1</tested.config>
    <!-- The whole suite runs on Boot 4. -Dtests.slow=process runs it here too. -->
    <tests.slow>contract</tests.slow>
  </properties>
</project>
