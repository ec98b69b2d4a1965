package io.holdfast.config.internal.evidence;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.URI;
import java.security.CodeSigner;
import java.security.CodeSource;
import java.security.SecureClassLoader;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Opcodes;

/** The location of a class in a vendor's namespace shows whether it is the application's. */
@Tag("unit")
class SiteTest {
  private static final class Loader extends SecureClassLoader {
    Class<?> define(String name, String location) throws IOException {
      ClassWriter writer = new ClassWriter(0);
      writer.visit(Opcodes.V17, 0, name.replace('.', '/'), null, "java/lang/Object", null);
      byte[] content = writer.toByteArray();
      CodeSource source = new CodeSource(URI.create(location).toURL(), new CodeSigner[0]);
      return defineClass(name, content, 0, content.length, source);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "io.openliberty.shop.Cart, file:/apps/shop.war, false",
    "org.jboss.shop.Cart, file:/content/shop.war/WEB-INF/classes, false",
    "org.jboss.shop.Cart, file:/content/shop.ear/beans.jar, false",
    "io.quarkus.shop.Cart, file:/quarkus-app/app/shop.jar, false",
    "io.helidon.shop.Cart, file:/shop/target/classes/, false",
    "io.smallrye.samples.Sampler, file:/quarkus-app/lib/main/metrics.jar, true",
    "io.smallrye.Reader, file:/content/shop.war/WEB-INF/lib/reader.jar, true",
    "org.jboss.Reader, jar:file:/modules/reader.jar!/, true",
    "com.acme.Cart, file:/quarkus-app/lib/main/cart.jar, false"
  })
  void theLocationDecides(String name, String location, boolean framework) throws IOException {
    assertEquals(framework, Site.isFramework(new Loader().define(name, location)));
  }
}
