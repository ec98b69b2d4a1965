<?xml version="1.0" encoding="UTF-8"?>
<!-- Runs PatchLibraries.java on the file in the property "jar". -->
<project name="patch" default="patch">
  <target name="patch">
    <dirname property="patch.folder" file="${ant.file.patch}"/>
    <java sourcefile="${patch.folder}/PatchLibraries.java" classpathref="maven.plugin.classpath" fork="true" failonerror="true">
      <jvmarg line="-XX:+UseSerialGC -XX:TieredStopAtLevel=1"/>
      <arg value="${jar}"/>
    </java>
  </target>
</project>
