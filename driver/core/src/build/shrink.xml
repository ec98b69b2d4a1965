<?xml version="1.0" encoding="UTF-8"?>
<!-- Takes out of a jar with relocated libraries what nothing in it calls, by the rules in shrink.pro.
     Wants "jar", "libraries" as the package that they were moved to, and "folder" for what is made on the way. -->
<project name="shrink" default="shrink">
  <import file="patch.xml"/>
  <target name="shrink" depends="patch">
    <!-- What the JDK calls has to stay, so its classes are read too: from its image, as not every JDK has jmods. -->
    <mkdir dir="${folder}"/>
    <dirname property="here" file="${ant.file.shrink}"/>
    <exec executable="${java.home}/bin/jimage" failonerror="true">
      <arg value="extract"/>
      <arg value="--dir=${folder}/jdk"/>
      <arg value="--include=regex:/(java.base|java.logging|java.naming|jdk.jfr|jdk.unsupported)/.*[.]class"/>
      <arg value="${java.home}/lib/modules"/>
    </exec>
    <!-- What a native image has to know names classes as they were called before. -->
    <unzip src="${jar}" dest="${folder}/native">
      <patternset includes="META-INF/native-image/**/*.json"/>
    </unzip>
    <replaceregexp match="&quot;(io|com)[.](grpc|google)[.]" replace="&quot;${libraries}.\2." flags="g">
      <fileset dir="${folder}/native"/>
    </replaceregexp>
    <java classname="proguard.ProGuard" classpathref="maven.plugin.classpath" fork="true" failonerror="true">
      <jvmarg value="-XX:+UseSerialGC"/>
      <jvmarg value="-XX:TieredStopAtLevel=1"/>
      <jvmarg line="-XX:+IgnoreUnrecognizedVMOptions -XX:+UseTransparentHugePages"/>
      <arg value="@${here}/shrink.pro"/>
      <arg value="-injars"/>
      <arg value="${jar}(!META-INF/native-image/**)"/>
      <arg value="-injars"/>
      <arg value="${folder}/native(**.json)"/>
      <arg value="-outjars"/>
      <arg value="${folder}/small.jar"/>
      <arg value="-libraryjars"/>
      <arg value="${folder}/jdk/java.base(!module-info.class)"/>
      <arg value="-libraryjars"/>
      <arg value="${folder}/jdk/java.logging(!module-info.class)"/>
      <arg value="-libraryjars"/>
      <arg value="${folder}/jdk/java.naming(!module-info.class)"/>
      <arg value="-libraryjars"/>
      <arg value="${folder}/jdk/jdk.jfr(!module-info.class)"/>
      <arg value="-libraryjars"/>
      <arg value="${folder}/jdk/jdk.unsupported(!module-info.class)"/>
    </java>
    <!-- Its own classes stay as the compiler made them. Those of ProGuard name closer types in their frames, which the JVM
         then loads to verify a class, also types that only some applications have. -->
    <loadresource property="place">
      <string value="${libraries}"/>
      <filterchain><tokenfilter><replacestring from="." to="/"/></tokenfilter></filterchain>
    </loadresource>
    <zip destfile="${folder}/whole.jar">
      <zipfileset src="${jar}" excludes="${place}/**,META-INF/native-image/**"/>
      <zipfileset src="${jar}" includes="${place}/driver/**"/>
      <zipfileset src="${folder}/small.jar" includes="${place}/**,META-INF/native-image/**" excludes="${place}/driver/**"/>
    </zip>
    <move file="${folder}/whole.jar" tofile="${jar}" overwrite="true"/>
    <delete dir="${folder}"/>
  </target>
</project>
