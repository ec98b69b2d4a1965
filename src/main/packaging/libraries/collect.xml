<?xml version="1.0" encoding="UTF-8"?>
<!-- Copies the pom and the jars of each library to target/libraries. This is the only list of the libraries: packages
     include that directory, "holdfast install-libraries" installs it, and Maven Central gets the same artifacts. -->
<project name="libraries" default="collect">
  <property name="root" location="../.."/>
  <property name="out" location="${project.build.directory}/libraries"/>
  <property name="version" value="${project.version}"/>

  <macrodef name="pom">
    <attribute name="module"/>
    <attribute name="artifact" default="@{module}"/>
    <attribute name="pom" default="pom.xml"/>
    <sequential>
      <copy file="${root}/@{module}/@{pom}" tofile="${out}/holdfast-@{artifact}-${version}.pom"/>
    </sequential>
  </macrodef>

  <macrodef name="library">
    <attribute name="module"/>
    <attribute name="artifact" default="@{module}"/>
    <attribute name="pom" default="pom.xml"/>
    <sequential>
      <pom module="@{module}" artifact="@{artifact}" pom="@{pom}"/>
      <copy file="${root}/@{module}/target/holdfast-@{artifact}-${version}.jar" todir="${out}"/>
    </sequential>
  </macrodef>

  <target name="collect">
    <delete dir="${out}"/>
    <pom module="." artifact="parent"/>
    <pom module="bom"/>
    <pom module="coordination"/>
    <library module="api"/>
    <library module="formats"/>
    <library module="driver"/>
    <library module="driver-cdi"/>
    <library module="jdbc"/>
    <library module="config-source" pom="target/reduced-pom.xml"/>
    <library module="spring-boot-starter" pom="target/reduced-pom.xml"/>
    <library module="quarkus/runtime" artifact="quarkus"/>
    <library module="quarkus/deployment" artifact="quarkus-deployment"/>
    <library module="adapters/common" artifact="adapter-common"/>
    <library module="adapters/openfeature" artifact="openfeature"/>
    <library module="adapters/quarkus-scheduler" artifact="quarkus-scheduler"/>
    <library module="adapters/shedlock" artifact="shedlock"/>
    <library module="adapters/spring-cloud-discovery" artifact="spring-cloud-discovery"/>
    <library module="adapters/stork" artifact="stork"/>
    <copy file="${root}/driver/target/holdfast-driver-${version}-all.jar" todir="${out}"/>
    <copy file="${root}/jdbc/target/holdfast-jdbc-${version}-all.jar" todir="${out}"/>

    <!-- A package has the server only once. "holdfast install-libraries" adds the listed files to this jar again. -->
    <pom module="testing"/>
    <zip destfile="${out}/holdfast-testing-${version}.jar.without-server">
      <zipfileset src="${root}/testing/target/holdfast-testing-${version}.jar" excludes="io/holdfast/testing/server.zip"/>
    </zip>
    <pathconvert property="server" pathsep="," dirsep="/">
      <sort><fileset dir="${root}/server/target/quarkus-app" excludes="*.txt"/></sort>
      <map from="${root}${file.separator}server${file.separator}target${file.separator}quarkus-app${file.separator}" to=""/>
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
