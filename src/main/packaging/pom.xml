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

  <!-- Not part of the ordinary build. src/main/packaging/build runs single executions, or all of them in a release. -->
  <artifactId>holdfast-distribution</artifactId>
  <packaging>pom</packaging>
  <name>Holdfast distribution</name>

  <properties>
    <!-- src/main/packaging/build gives each run an empty directory. -->
    <holdfast.packaging.directory>${project.basedir}/target</holdfast.packaging.directory>
    <holdfast.url/>
  </properties>

  <build>
    <directory>${holdfast.packaging.directory}</directory>
    <finalName>holdfast-${project.version}</finalName>
    <plugins>
      <plugin>
        <artifactId>maven-antrun-plugin</artifactId>
        <version>3.2.0</version>
        <executions>
          <execution>
            <id>describe</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <exec executable="sh" output="${project.build.directory}/package.sh" logError="true" failonerror="true">
                  <arg file="describe-app"/>
                  <arg file="../../../server/app/target/quarkus-app"/>
                </exec>
                <!-- "holdfast demo" takes the other libraries from the server. -->
                <copy todir="${project.build.directory}/demo">
                  <fileset dir="../../../integration-tests/demo/target/quarkus-app" excludes="lib/**"/>
                  <fileset dir="../../../integration-tests/demo/target/quarkus-app" includes="lib/**">
                    <present present="srconly" targetdir="../../../server/app/target/quarkus-app"/>
                  </fileset>
                </copy>
              </target>
            </configuration>
          </execution>
          <execution>
            <id>deb</id>
            <phase>package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <ant antfile="${project.basedir}/deb.xml"/>
              </target>
            </configuration>
          </execution>
          <execution>
            <id>checksums</id>
            <phase>verify</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <checksum algorithm="SHA-256" fileext=".sha256" format="MD5SUM">
                  <fileset dir="${project.build.directory}" includes="*.tar.gz,*.zip,*.deb"/>
                </checksum>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-assembly-plugin</artifactId>
        <version>3.8.0</version>
        <configuration>
          <descriptors>archive.xml</descriptors>
          <appendAssemblyId>false</appendAssemblyId>
          <tarLongFileMode>gnu</tarLongFileMode>
          <recompressZippedFiles>false</recompressZippedFiles>
        </configuration>
        <executions>
          <execution>
            <id>archive</id>
            <phase>package</phase>
            <goals>
              <goal>single</goal>
            </goals>
            <configuration>
              <formats>tar.gz</formats>
            </configuration>
          </execution>
          <execution>
            <id>zip</id>
            <phase>package</phase>
            <goals>
              <goal>single</goal>
            </goals>
            <configuration>
              <formats>zip</formats>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.vafer</groupId>
        <artifactId>jdeb</artifactId>
        <version>1.15</version>
        <executions>
          <execution>
            <id>deb</id>
            <phase>package</phase>
            <goals>
              <goal>jdeb</goal>
            </goals>
            <configuration>
              <skipPOMs>false</skipPOMs>
              <deb>${project.build.directory}/holdfast_${holdfast.deb.version}_all.deb</deb>
              <changesEnabled>false</changesEnabled>
              <controlDir>${project.build.directory}/control</controlDir>
              <dataSet>
                <data>
                  <type>directory</type>
                  <src>${project.build.directory}/deb</src>
                </data>
                <data>
                  <type>file</type>
                  <src>${project.basedir}/../../../holdfast</src>
                  <mapper>
                    <type>perm</type>
                    <prefix>/usr/share/holdfast</prefix>
                    <filemode>755</filemode>
                  </mapper>
                </data>
                <data>
                  <type>file</type>
                  <src>${project.basedir}/../../../mvnw</src>
                  <mapper>
                    <type>perm</type>
                    <prefix>/usr/share/holdfast</prefix>
                    <filemode>755</filemode>
                  </mapper>
                </data>
                <data>
                  <type>file</type>
                  <src>${project.basedir}/install-member</src>
                  <mapper>
                    <type>perm</type>
                    <prefix>/usr/share/holdfast</prefix>
                    <filemode>755</filemode>
                  </mapper>
                </data>
                <data>
                  <type>file</type>
                  <src>${project.basedir}/settings</src>
                  <dst>/etc/default/holdfast</dst>
                  <conffile>true</conffile>
                </data>
                <data>
                  <type>link</type>
                  <linkName>/usr/bin/holdfast</linkName>
                  <linkTarget>../share/holdfast/holdfast</linkTarget>
                </data>
              </dataSet>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- The contents of the packages, for the SBOM and the notices. -->
    <profile>
      <id>release</id>
      <dependencies>
        <dependency>
          <groupId>io.holdfast</groupId>
          <artifactId>holdfast-server</artifactId>
          <version>${project.version}</version>
        </dependency>
        <!-- Only for the order of the build. -->
        <dependency>
          <groupId>io.holdfast</groupId>
          <artifactId>holdfast-libraries</artifactId>
          <version>${project.version}</version>
          <type>pom</type>
          <scope>provided</scope>
          <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
        </dependency>
        <!-- Unpacked into the server's jar. -->
        <dependency>
          <groupId>org.webjars.npm</groupId>
          <artifactId>codemirror</artifactId>
          <version>${codemirror.version}</version>
        </dependency>
      </dependencies>
      <build>
        <plugins>
          <plugin>
            <groupId>org.cyclonedx</groupId>
            <artifactId>cyclonedx-maven-plugin</artifactId>
            <configuration>
              <projectType>application</projectType>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
