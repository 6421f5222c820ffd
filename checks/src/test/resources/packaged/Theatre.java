package seats;

import io.dropwizard.core.Application;
import io.dropwizard.core.Configuration;
import io.dropwizard.core.setup.Environment;

public class Theatre extends Application<Configuration> {
  public static void main(String[] arguments) throws Exception {
    new Theatre().run(arguments);
  }

  @Override
  public void run(Configuration configuration, Environment environment) {
    environment.jersey().register(new Seats());
  }
}
