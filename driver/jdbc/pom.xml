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

  <artifactId>holdfast-jdbc</artifactId>
  <name>Holdfast JDBC driver</name>
  <description>A JDBC driver that queries Holdfast and etcd with SQL</description>

  <properties>
    <!-- Whoever only runs the programs need not wait for the jar for tools. -->
    <holdfast.relocated.skip>false</holdfast.relocated.skip>
    <!-- The last line of the open-source edition that runs on JDK 17. -->
    <jooq.version>3.19.40</jooq.version>
    <!-- Each fork starts and warms up its own store. -->
    <tests.slow.forks>2</tests.slow.forks>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.holdfast</groupId>
      <artifactId>holdfast-driver</artifactId>
    </dependency>
    <!-- Parses, plans and runs the SQL, in memory, over tables that are the store's: twenty years of
         what tools expect of a database. Its classes are not all meant for others, so a new version is
         a change here, which the tests judge. Both jars hold a relocated copy, so applications
         do not get this dependency. -->
    <dependency>
      <groupId>com.h2database</groupId>
      <artifactId>h2</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>io.holdfast</groupId>
      <artifactId>holdfast-harness</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- What applications put on top of a JDBC driver. -->
    <dependency>
      <groupId>com.zaxxer</groupId>
      <artifactId>HikariCP</artifactId>
      <version>${hikaricp.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.jooq</groupId>
      <artifactId>jooq</artifactId>
      <version>${jooq.version}</version>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <resources>
      <resource>
        <directory>src/main/resources</directory>
      </resource>
      <resource>
        <directory>${project.basedir}/../..</directory>
        <targetPath>META-INF</targetPath>
        <includes>
          <include>LICENSE</include>
        </includes>
      </resource>
    </resources>
    <plugins>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <!-- The jar of the last build already holds H2. -->
          <forceCreation>true</forceCreation>
          <archive>
            <manifestEntries>
              <Automatic-Module-Name>io.holdfast.jdbc</Automatic-Module-Name>
            </manifestEntries>
          </archive>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-shade-plugin</artifactId>
        <configuration>
          <createDependencyReducedPom>false</createDependencyReducedPom>
          <createSourcesJar>false</createSourcesJar>
          <artifactSet>
            <includes>
              <include>com.h2database:h2</include>
            </includes>
          </artifactSet>
          <relocations>
            <relocation>
              <pattern>org.h2</pattern>
              <shadedPattern>io.holdfast.jdbc.shaded.h2</shadedPattern>
              <excludes>
                <!-- Names within an archive of H2's, which stays as it is. -->
                <exclude>org.h2.res.**</exclude>
              </excludes>
            </relocation>
          </relocations>
          <filters>
            <!-- A database's own driver, servers and console would be mistaken for the application's. -->
            <filter>
              <artifact>com.h2database:h2</artifact>
              <excludes>
                <exclude>META-INF/**</exclude>
                <exclude>org/h2/Driver.class</exclude>
                <exclude>org/h2/server/**</exclude>
                <exclude>org/h2/jmx/**</exclude>
                <exclude>org/h2/fulltext/**</exclude>
              </excludes>
            </filter>
          </filters>
        </configuration>
        <executions>
          <execution>
            <phase>package</phase>
            <goals>
              <goal>shade</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <id>licenses</id>
            <goals>
              <goal>run</goal>
            </goals>
          </execution>
          <!-- One jar for database tools, which load a driver beside those of other databases: this
               module's jar and the driver's, in both of which every library is relocated. -->
          <execution>
            <id>all</id>
            <phase>package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <skip>${holdfast.relocated.skip}</skip>
              <target>
                <property name="base" value="${project.build.directory}/${project.build.finalName}"/>
                <delete file="${base}-all.jar"/>
                <!-- This module's manifest and its longer list of licenses come first, and are kept. -->
                <zip destfile="${base}-all.jar" duplicate="preserve">
                  <zipfileset src="${base}.jar" excludes="META-INF/maven/**"/>
                  <zipfileset src="${project.basedir}/../core/target/holdfast-driver-${project.version}-all.jar"/>
                </zip>
                <attachartifact file="${base}-all.jar" classifier="all" type="jar"/>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- The tests with a real store, and of the jar for tools. -->
      <plugin>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <systemPropertyVariables>
            <holdfast.jdbc.jar>${project.build.directory}/${project.build.finalName}-all.jar</holdfast.jdbc.jar>
          </systemPropertyVariables>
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
</project>
