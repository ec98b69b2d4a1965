<?xml version="1.0" encoding="UTF-8"?>
<!-- Lays out the Debian package's files and control directory for jdeb. -->
<project name="deb" default="deb">
  <property name="tree" location="${project.build.directory}/deb"/>
  <property name="program" location="${tree}/usr/share/holdfast"/>
  <property name="documents" location="${tree}/usr/share/doc/holdfast"/>
  <property name="control" location="${project.build.directory}/control"/>

  <target name="deb">
    <copy todir="${program}/app"><fileset dir="../../../server/app/target/quarkus-app"/></copy>
    <copy todir="${program}/demo"><fileset dir="${project.build.directory}/demo"/></copy>
    <copy todir="${program}/launcher"><fileset dir="../../../server/app/src/main/launcher" excludes="build.sh"/></copy>
    <copy todir="${program}/launcher" file="${project.build.directory}/package.sh"/>
    <copy todir="${program}/libraries"><fileset dir="libraries/target/libraries"/></copy>
    <copy todir="${program}">
      <fileset dir="../../.." includes="LICENSE,CHANGELOG.md,SECURITY.md,.mvn/wrapper/*,docs/**,k8s/**"/>
      <fileset dir=".." includes="monitoring/*"/>
      <fileset dir="../../.." includes="examples/*/README.md,examples/*/pom.xml,examples/*/src/**"/>
    </copy>
    <mkdir dir="${program}/prepared"/>
    <copy todir="${tree}/usr/lib/systemd/system" file="holdfast.service"/>

    <copy todir="${documents}" flatten="true">
      <fileset dir="." includes="copyright,README.txt"/>
      <fileset dir="${project.build.directory}" includes="sbom.cdx.json"/>
    </copy>
    <copy todir="${documents}" file="../../../server/app/target/licenses/THIRD-PARTY.txt"/>
    <gzip src="../../../CHANGELOG.md" destfile="${documents}/NEWS.gz"/>
    <!-- Ant takes the time from SOURCE_DATE_EPOCH. -->
    <tstamp><format property="date" pattern="EEE, dd MMM yyyy HH:mm:ss Z" locale="en" timezone="UTC"/></tstamp>
    <echo file="${project.build.directory}/changelog" encoding="UTF-8">holdfast (${holdfast.deb.version}) unstable; urgency=medium

  * Holdfast ${project.version}. See NEWS.gz for what to check when you upgrade.

 -- ${holdfast.maintainer}  ${date}
</echo>
    <gzip src="${project.build.directory}/changelog" destfile="${documents}/changelog.gz"/>

    <copy file="after-installation" tofile="${control}/postinst"/>
    <copy file="before-removal" tofile="${control}/prerm"/>
    <copy file="after-removal" tofile="${control}/postrm"/>
    <echo file="${control}/control" encoding="UTF-8">Package: holdfast
Version: ${holdfast.deb.version}
Architecture: all
Section: database
Priority: optional
Maintainer: ${holdfast.maintainer}
Homepage: ${holdfast.url}
Depends: java17-runtime-headless, passwd
Description: etcd-v3-compatible configuration and coordination store
 Provides configuration storage, service discovery, distributed locks and
 leader election, on a single machine or as a replicated cluster.
</echo>
  </target>
</project>
