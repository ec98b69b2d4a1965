package example.scanned;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.stereotype.Component;

/** Only component scanning shows that this bean belongs to the application. */
@Component
public class Banner {
  @Value("${banner:none}")
  private String text;

  public String text() {
    return text;
  }
}
