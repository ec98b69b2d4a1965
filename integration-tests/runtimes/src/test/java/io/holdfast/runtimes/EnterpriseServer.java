package io.holdfast.runtimes;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A server that deploys each archive that is put into a folder, and undeploys it when it is
 * deleted.
 */
enum EnterpriseServer implements Launcher {
  LIBERTY(ServerRuntime.LIBERTY, "servers/ways/dropins") {
    @Override
    public List<String> command(Path own, Ports ports, List<String> options) throws IOException {
      List<String> command = runtime().command(own, ports, options);
      Files.writeString(
          own.resolve("servers/ways/server.xml"),
          """
          <server>
            <featureManager>
              <feature>cdi-4.0</feature>
              <feature>concurrent-3.0</feature>
              <feature>enterpriseBeansLite-4.0</feature>
              <feature>jndi-1.0</feature>
              <feature>mpConfig-3.1</feature>
              <feature>mpHealth-4.0</feature>
              <feature>servlet-6.0</feature>
            </featureManager>
            <logging consoleLogLevel="INFO"/>
            <httpEndpoint id="defaultHttpEndpoint" host="127.0.0.1" httpPort="%d" httpsPort="-1"/>
            <library id="holdfast"><file name="%s"/></library>
            <webApplication location="north.war"><classloader commonLibraryRef="holdfast"/></webApplication>
            <webApplication location="east.war"><classloader commonLibraryRef="holdfast"/></webApplication>
            <webApplication location="west.war"><classloader commonLibraryRef="holdfast"/></webApplication>
          </server>
          """
              .formatted(ports.http(), Archive.library()));
      return command;
    }

    @Override
    Path file(Path own, String name) {
      return SHARING.contains(name)
          ? own.resolve("servers/ways/apps/" + name)
          : super.file(own, name);
    }
  },

  WILDFLY(ServerRuntime.WILDFLY, "deployments") {
    @Override
    public List<String> command(Path own, Ports ports, List<String> options) throws IOException {
      List<String> command = runtime().command(own, ports, options);
      Files.delete(runtime().deployed(own).orElseThrow());
      // The MicroProfile configuration has no enterprise beans.
      Files.writeString(
          own.resolve("configuration/standalone-microprofile.xml"),
          Files.readString(own.resolve("configuration/standalone.xml"))
              .replace("scan-interval=\"5000\"", "scan-interval=\"300\"")
              .replace(
                  "</extensions>",
                  "<extension module='org.wildfly.extension.microprofile.health-smallrye'/></extensions>")
              .replace(
                  "</profile>",
                  "<subsystem xmlns='urn:wildfly:microprofile-health-smallrye:3.0'/></profile>"));
      Path module = Files.createDirectories(own.resolve("modules/io/holdfast/main"));
      Files.copy(Archive.library(), module.resolve("holdfast-config-source.jar"));
      Files.writeString(
          module.resolve("module.xml"),
          """
          <module xmlns="urn:jboss:module:1.9" name="io.holdfast">
            <resources><resource-root path="holdfast-config-source.jar"/></resources>
            <dependencies>
              <module name="java.se"/>
              <module name="wildflyee.api"/>
              <module name="io.smallrye.config"/>
              <module name="org.eclipse.microprofile.config.api"/>
              <module name="org.eclipse.microprofile.health.api"/>
              <module name="org.jboss.weld.core"/>
              <module name="org.jboss.weld.spi"/>
            </dependencies>
          </module>
          """);
      return command;
    }

    @Override
    public Map<String, String> environment(Path own, List<String> options) {
      Map<String, String> all = new HashMap<>(super.environment(own, options));
      all.put(
          "JBOSS_MODULEPATH",
          runtime().home().resolve(ServerRuntime.WILDFLY_FOLDER + "/modules")
              + ":"
              + own.resolve("modules"));
      return all;
    }
  },

  /** Payara Server, because Payara Micro takes no EAR. */
  PAYARA(ServerRuntime.PAYARA, "domain1/autodeploy") {
    @Override
    public List<String> command(Path own, Ports ports, List<String> options) throws IOException {
      Path server = runtime().home().resolve("payara6/glassfish");
      ServerRuntime.copy(server.resolve("domains/domain1"), own.resolve("domain1"));
      Path domain = own.resolve("domain1/config/domain.xml");
      Files.writeString(
          domain,
          Files.readString(domain)
              .replace("port=\"8080\"", "address='127.0.0.1' port='" + ports.http() + "'")
              .replace("port=\"4848\"", "address='127.0.0.1' port='" + ports.management() + "'")
              .replace("port=\"8181\"", "enabled='false' port='8181'")
              .replace("address=\"0.0.0.0\"", "enabled='false' address='127.0.0.1'")
              .replace(
                  "<hazelcast-config-specific-configuration>",
                  """
                  <jms-service type="DISABLED" default-jms-host="default_JMS_host">
                    <jms-host name="default_JMS_host" host="127.0.0.1" port="%d"/>
                  </jms-service>
                  <phone-home-runtime-configuration enabled="false"/>
                  <hazelcast-config-specific-configuration enabled="false">
                  """
                      .formatted(io.holdfast.harness.Ports.free()))
              .replace(
                  ">-server<", ">" + String.join("</jvm-options><jvm-options>", options) + "<"));
      return Launcher.java(
          options,
          List.of(
              "-jar",
              server.resolve("lib/client/appserver-cli.jar").toString(),
              "start-domain",
              "--verbose",
              "--domaindir",
              own.toString(),
              "domain1"));
    }
  };

  /** The archives that use the server's copy of the library. */
  private static final List<String> SHARING = List.of("north.war", "east.war", "west.war");

  private final ServerRuntime runtime;
  private final String folder;

  EnterpriseServer(ServerRuntime runtime, String folder) {
    this.runtime = runtime;
    this.folder = folder;
  }

  ServerRuntime runtime() {
    return runtime;
  }

  /** Where the server looks for the archive of this name. */
  Path file(Path own, String name) {
    return own.resolve(folder).resolve(name);
  }

  @Override
  public Map<String, String> environment(Path own, List<String> options) {
    return runtime.environment(own, options);
  }
}
