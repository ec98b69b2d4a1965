package io.holdfast.config;

import jakarta.enterprise.context.NormalScope;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * A scope with one instance per application, which is recreated when its configuration changes. Use
 * it for objects that cannot be reconfigured, such as a connection pool.
 *
 * <p>The new instance is created first. If its constructor, an injection or its
 * {@code @PostConstruct} method fails, the old one is kept and {@link ConfigRejected} reports why.
 * A request in progress keeps the instance that it started with. The old instance is destroyed
 * after the last such request, and no earlier than 30 seconds after the change, because other
 * threads may still use it.
 */
@NormalScope
@Inherited
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD, ElementType.FIELD})
public @interface RefreshScoped {}
