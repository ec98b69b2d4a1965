package io.holdfast.modules.front;

import jakarta.inject.Inject;
import jakarta.servlet.ServletContextEvent;
import jakarta.servlet.ServletContextListener;
import jakarta.servlet.annotation.WebListener;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/** Reads a field only while its module starts. */
@WebListener
public class Opening implements ServletContextListener {
  @Inject
  @ConfigProperty(name = "hours", defaultValue = "start")
  String hours;

  @Override
  public void contextInitialized(ServletContextEvent event) {
    event.getServletContext().setAttribute("hours", hours);
  }
}
