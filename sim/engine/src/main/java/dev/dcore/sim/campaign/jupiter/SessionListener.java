package dev.dcore.sim.campaign.jupiter;

import dev.dcore.sim.base.Jdk;
import dev.dcore.sim.base.SuiteFlag;
import org.jspecify.annotations.Nullable;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;

/// Gives each session of JUnit a [SuiteSession]. JUnit finds it as a service, on any [Jdk].
@SuppressWarnings("exports") // Only JUnit calls it.
public final class SessionListener implements LauncherSessionListener {
  private @Nullable SuiteSession session;

  @Override
  public void launcherSessionOpened(LauncherSession opened) {
    session = SuiteFlag.isSet() && Jdk.isSupported() ? SuiteSession.open() : null;
  }

  @Override
  public void launcherSessionClosed(LauncherSession closed) {
    if (session != null) {
      session.close();
    }
  }
}
