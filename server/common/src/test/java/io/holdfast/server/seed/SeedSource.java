package io.holdfast.server.seed;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.ArgumentsProvider;
import org.junit.jupiter.params.provider.ArgumentsSource;
import org.junit.jupiter.params.support.AnnotationConsumer;
import org.junit.jupiter.params.support.ParameterDeclarations;

/** Calls a test with each of the {@link Seeds} from 1 to the last. */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@ArgumentsSource(SeedSource.Provider.class)
public @interface SeedSource {
  /** The last seed. */
  long last();

  /** Turns the annotation into arguments. */
  final class Provider implements ArgumentsProvider, AnnotationConsumer<SeedSource> {
    private long last;

    @Override
    public void accept(SeedSource source) {
      last = source.last();
    }

    @Override
    public Stream<? extends Arguments> provideArguments(
        ParameterDeclarations parameters, ExtensionContext context) {
      return Seeds.of(1, last).mapToObj(Arguments::of);
    }
  }
}
