<?xml version="1.0" encoding="UTF-8"?>
<!-- Runs CollectLicenses.java on a module's runtime class path. The root pom describes the properties. -->
<project name="licenses" default="collect">
  <target name="collect">
    <dirname property="licenses.folder" file="${ant.file.licenses}"/>
    <!-- In a file, because Windows limits the length of a command line. -->
    <pathconvert property="licenses.jars" refid="maven.runtime.classpath" pathsep="${line.separator}"/>
    <echo file="${project.build.directory}/licensed-jars.txt" encoding="UTF-8" message="${licenses.jars}"/>
    <java sourcefile="${licenses.folder}/CollectLicenses.java" classpathref="maven.plugin.classpath" fork="true" failonerror="true">
      <jvmarg line="-XX:+UseSerialGC -XX:TieredStopAtLevel=1"/>
      <arg file="${holdfast.licenses.file}"/>
      <arg file="${project.build.directory}/licensed-jars.txt"/>
      <arg file="${licenses.repository}"/>
      <arg value="${holdfast.licenses.excluded}"/>
      <arg file="${licenses.folder}/${holdfast.licenses.preface}"/>
    </java>
  </target>
</project>
