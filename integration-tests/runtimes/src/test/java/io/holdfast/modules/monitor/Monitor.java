package io.holdfast.modules.monitor;

import jakarta.servlet.annotation.WebServlet;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;

/** Serves the names of the library's threads in the whole server. */
@WebServlet("/threads")
public class Monitor extends HttpServlet {
  private static final long serialVersionUID = 1;

  @Override
  protected void doGet(HttpServletRequest request, HttpServletResponse response)
      throws IOException {
    response
        .getWriter()
        .print(
            Thread.getAllStackTraces().keySet().stream()
                .map(Thread::getName)
                .filter(
                    name -> name.matches("holdfast.*|OkHttpClientTransport|Okio Watchdog|grpc-.*"))
                .sorted()
                .toList());
  }
}
