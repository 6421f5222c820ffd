package dev.dcore.sim.modules;

import dev.dcore.sim.base.Openings;

/// Shares with the engine what users have opened to this module.
public final class ModuleOpenings implements Openings {
  @Override
  public void passOn(Class<?> type) {
    if (type.getModule().isOpen(type.getPackageName(), getClass().getModule())) {
      type.getModule().addOpens(type.getPackageName(), Openings.class.getModule());
    }
  }
}
