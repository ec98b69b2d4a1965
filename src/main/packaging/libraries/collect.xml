<?xml version="1.0" encoding="UTF-8"?>
<!-- Copies the pom and the jars of each library to target/libraries. This is the only list of the libraries: packages
     include that directory, "holdfast install-libraries" installs it, and Maven Central gets the same artifacts. -->
<project name="libraries" default="collect">
  <property name="root" location="../../../.."/>
  <property name="out" location="${project.build.directory}/libraries"/>
  <property name="version" value="${project.version}"/>

  <macrodef name="pom">
    <attribute name="module"/>
    <attribute name="artifact"/>
    <attribute name="pom" default="pom.xml"/>
    <sequential>
      <copy file="${root}/@{module}/@{pom}" tofile="${out}/holdfast-@{artifact}-${version}.pom"/>
    </sequential>
  </macrodef>

  <macrodef name="library">
    <attribute name="module"/>
    <attribute name="artifact"/>
    <attribute name="pom" default="pom.xml"/>
    <sequential>
      <pom module="@{module}" artifact="@{artifact}" pom="@{pom}"/>
      <copy file="${root}/@{module}/target/holdfast-@{artifact}-${version}.jar" todir="${out}"/>
    </sequential>
  </macrodef>

  <target name="collect">
    <delete dir="${out}"/>
    <pom module="." artifact="parent"/>
    <pom module="config-source/bom" artifact="bom"/>
    <pom module="driver/coordination" artifact="coordination"/>
    <library module="driver/api" artifact="api"/>
    <library module="config-source/formats" artifact="formats"/>
    <library module="driver/core" artifact="driver"/>
    <library module="driver/cdi" artifact="driver-cdi"/>
    <library module="driver/jdbc" artifact="jdbc"/>
    <library module="config-source/microprofile" artifact="config-source" pom="target/reduced-pom.xml"/>
    <library module="config-source/spring" artifact="spring-boot-starter" pom="target/reduced-pom.xml"/>
    <library module="config-source/quarkus/runtime" artifact="quarkus"/>
    <library module="config-source/quarkus/deployment" artifact="quarkus-deployment"/>
    <library module="config-source/adapters/common" artifact="adapter-common"/>
    <library module="config-source/adapters/openfeature" artifact="openfeature"/>
    <library module="config-source/adapters/quarkus-scheduler" artifact="quarkus-scheduler"/>
    <library module="config-source/adapters/shedlock" artifact="shedlock"/>
    <library module="config-source/adapters/spring-cloud-discovery" artifact="spring-cloud-discovery"/>
    <library module="config-source/adapters/stork" artifact="stork"/>
    <copy file="${root}/driver/core/target/holdfast-driver-${version}-all.jar" todir="${out}"/>
    <copy file="${root}/driver/jdbc/target/holdfast-jdbc-${version}-all.jar" todir="${out}"/>

    <!-- A package has the server only once. "holdfast install-libraries" adds the listed files to this jar again. -->
    <pom module="config-source/testing" artifact="testing"/>
    <zip destfile="${out}/holdfast-testing-${version}.jar.without-server">
      <zipfileset src="${root}/config-source/testing/target/holdfast-testing-${version}.jar" excludes="io/holdfast/testing/server.zip"/>
    </zip>
    <pathconvert property="server" pathsep="," dirsep="/">
      <sort><fileset dir="${root}/server/app/target/quarkus-app" excludes="*.txt"/></sort>
      <map from="${root}${file.separator}server${file.separator}app${file.separator}target${file.separator}quarkus-app${file.separator}" to=""/>
    </pathconvert>
    <pathconvert property="files" pathsep=",">
      <sort><fileset dir="${out}"/></sort>
      <flattenmapper/>
    </pathconvert>
    <!-- Last, so that it marks a complete directory. A tarball can be unpacked over another, so only these files count. -->
    <echo file="${out}/libraries.properties" encoding="UTF-8">group=${project.groupId}
version=${version}
files=${files}
server=${server}
</echo>
  </target>
</project>
