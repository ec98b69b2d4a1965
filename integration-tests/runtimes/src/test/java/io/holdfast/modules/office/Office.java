package io.holdfast.modules.office;

import jakarta.inject.Inject;
import jakarta.servlet.annotation.WebServlet;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;

/** Serves the color, for which this module has a value in its own file. */
@WebServlet("/color")
@SuppressWarnings("serial") // It is never serialized.
public class Office extends HttpServlet {
  @Inject Desk desk;

  @Override
  protected void doGet(HttpServletRequest request, HttpServletResponse response)
      throws IOException {
    response.getWriter().print(desk.color());
  }
}
