package orders;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** An application with one live property, and one that it reads only at startup. */
@SpringBootApplication(proxyBeanMethods = false)
@RestController
public class Orders {
  private final int workers;

  @Value("${greeting:hello}")
  private volatile String greeting;

  Orders(@Value("${workers:1}") int workers) {
    if (workers < 1) {
      throw new IllegalArgumentException("workers must be at least 1");
    }
    this.workers = workers;
  }

  @GetMapping("/greeting")
  String greeting() {
    return greeting;
  }

  @GetMapping("/workers")
  String workers() {
    return Integer.toString(workers);
  }

  public static void main(String[] arguments) {
    SpringApplication.run(Orders.class, arguments);
  }
}
