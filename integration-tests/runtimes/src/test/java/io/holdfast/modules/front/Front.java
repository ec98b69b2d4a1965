package io.holdfast.modules.front;

import io.holdfast.modules.common.Surroundings;
import io.holdfast.modules.stock.Stock;
import jakarta.inject.Inject;
import jakarta.servlet.annotation.WebServlet;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/** Serves what the application has now; the path says what. */
@WebServlet(urlPatterns = "/read/*", loadOnStartup = 1)
@SuppressWarnings("serial") // It is never serialized.
public class Front extends HttpServlet {
  private static final Map<String, String> NOTES = new ConcurrentHashMap<>();

  @Inject Counter counter;
  @Inject Ledger ledger;
  @Inject Stock stock;

  @Inject
  @ConfigProperty(name = "title", defaultValue = "start")
  String title;

  /** Records the context in which a part of this module was called. */
  static void note(String part, String value) {
    NOTES.put(part, value + " " + Surroundings.of(Front.class) + " in " + Surroundings.module());
  }

  @Override
  public void init() {
    getServletContext().setAttribute("title", title);
  }

  @Override
  protected void doGet(HttpServletRequest request, HttpServletResponse response)
      throws IOException {
    String what = request.getPathInfo().substring(1);
    response
        .getWriter()
        .print(
            switch (what) {
              case "modes" -> counter.modes() + " " + stock.modes();
              case "color" -> counter.color();
              case "ledger" -> ledger.round();
              case "stock" -> stock.setter();
              default -> NOTES.getOrDefault(what, "");
            });
  }
}
