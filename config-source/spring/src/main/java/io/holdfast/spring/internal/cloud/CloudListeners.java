package io.holdfast.spring.internal.cloud;

import io.holdfast.spring.internal.live.Refresh;
import java.lang.reflect.Modifier;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.context.properties.ConfigurationPropertiesRebinder;
import org.springframework.cloud.logging.LoggingRebinder;
import org.springframework.context.ApplicationContext;

/**
 * Keeps Spring Cloud's own listeners from repeating what a change has done. They get proxies, since
 * their constructors differ between versions, and applications may have subclasses.
 */
record CloudListeners(Refresh refresh, ApplicationContext context) implements BeanPostProcessor {
  static final String EUREKA = "org.springframework.cloud.netflix.eureka.";
  private static final String EUREKA_REFRESHER =
      EUREKA + "EurekaDiscoveryClientConfiguration$EurekaClientConfigurationRefresher";
  private static final String EUREKA_REGISTRY = EUREKA + "serviceregistry.EurekaServiceRegistry";
  private static final ThreadLocal<Boolean> REGISTERING_AGAIN =
      ThreadLocal.withInitial(() -> false);

  @Override
  public Object postProcessAfterInitialization(Object bean, String name) {
    if (Modifier.isFinal(bean.getClass().getModifiers())) {
      return bean;
    }
    if (bean instanceof ConfigurationPropertiesRebinder rebinder) {
      return proxy(bean, call -> rebind(rebinder, call));
    } else if (bean instanceof LoggingRebinder levels) {
      return proxy(bean, call -> setLevels(levels, call));
    } else if (bean.getClass().getName().equals(EUREKA_REFRESHER)) {
      return proxy(bean, CloudListeners::registerAgain);
    } else if (bean.getClass().getName().equals(EUREKA_REGISTRY)) {
      return proxy(
          bean,
          call ->
              REGISTERING_AGAIN.get() && call.getMethod().getName().equals("deregister")
                  ? null
                  : call.proceed());
    }
    return bean;
  }

  /**
   * Registers only a new Eureka client, and without the status DOWN that Spring Cloud sets first.
   * Eureka's own thread can read that status and write it back after the registration, and then the
   * instance stays down.
   */
  private static Object registerAgain(MethodInvocation call) throws Throwable {
    if (!(argument(call) instanceof RefreshEvents.ScopeUpdated event)) {
      return call.proceed();
    }
    REGISTERING_AGAIN.set(true);
    try {
      return event.concernsEureka ? call.proceed() : null;
    } finally {
      REGISTERING_AGAIN.remove();
    }
  }

  private Object proxy(Object bean, MethodInterceptor interceptor) {
    ProxyFactory factory = new ProxyFactory(bean);
    factory.setProxyTargetClass(true);
    factory.addAdvice(interceptor);
    return factory.getProxy(context.getClassLoader());
  }

  private static Object argument(MethodInvocation call) {
    return call.getArguments().length == 1 ? call.getArguments()[0] : null;
  }

  private Object rebind(ConfigurationPropertiesRebinder rebinder, MethodInvocation call)
      throws Throwable {
    Object argument = argument(call);
    boolean direct = call.getMethod().getName().equals("rebind");
    if (argument instanceof RefreshEvents.StoreChanged) {
      return null;
    }
    if (direct && argument instanceof String name) {
      return refresh.rebind(name, () -> rebinder.rebind(name));
    }
    if ((direct && argument == null)
        || (argument instanceof EnvironmentChangeEvent event
            && (context.equals(event.getSource()) || event.getKeys().equals(event.getSource())))) {
      rebinder.getErrors().clear();
      rebinder.getBeanNames().forEach(name -> refresh.rebind(name, () -> rebinder.rebind(name)));
      return null;
    }
    return call.proceed();
  }

  private Object setLevels(LoggingRebinder levels, MethodInvocation call) throws Throwable {
    if (!(argument(call) instanceof EnvironmentChangeEvent event)) {
      return call.proceed();
    }
    if (!(event instanceof RefreshEvents.StoreChanged)) {
      refresh.betweenChanges(
          () -> {
            levels.onApplicationEvent(event);
            return event;
          });
    }
    return null;
  }
}
