package io.holdfast.testing;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Starts one store before the first test of a class, and stops it after the last. Sets {@code
 * holdfast.config.url}, so that applications started by the tests read their configuration from it,
 * also that of a {@code @SpringBootTest}.
 *
 * <pre>{@code
 * @HoldfastTest
 * @WithConfig(name = "greeting", value = "hello")
 * class GreeterTest {
 *   @Test
 *   @WithConfig(name = "greeting", value = "ahoy")
 *   void greetsInAnotherWay() { ... }
 *
 *   @Test
 *   void followsTheStore(TestStore store) { store.put("config/shop/greeting", "welcome"); ... }
 * }
 * }</pre>
 */
@Documented
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
@ExtendWith({StoreExtension.class, TestStoreResolver.class})
public @interface HoldfastTest {}
