package dev.dcore.sim.loading;

import dev.dcore.sim.threads.agent.Privates;
import java.util.Objects;
import java.util.jar.Attributes;

/// The `Add-Exports` and `Add-Opens` attributes in the manifest of a simulated program's jar. The
/// access is granted only to that program's class loaders.
///
/// @param exports a space-separated list of packages, such as `java.base/sun.nio.ch`
record ModuleAccess(String exports, String opens) {
  static final ModuleAccess NONE = new ModuleAccess("", "");

  static ModuleAccess of(Attributes manifest) {
    return new ModuleAccess(
        Objects.requireNonNullElse(manifest.getValue("Add-Exports"), ""),
        Objects.requireNonNullElse(manifest.getValue("Add-Opens"), ""));
  }

  void grantTo(ClassLoader loader) {
    grant(exports, "implAddExports", loader);
    grant(opens, "implAddOpens", loader);
  }

  /// Exports or opens the packages to the loader's classes, by calling the named internal method of
  /// `Module`. Like the `java` launcher, it ignores packages that do not exist.
  private static void grant(String packages, String method, ClassLoader loader) {
    for (String each : packages.split(" ", -1)) {
      String[] names = each.strip().split("/", -1);
      Module module =
          names.length == 2 ? ModuleLayer.boot().findModule(names[0]).orElse(null) : null;
      if (module != null && module.getPackages().contains(names[1])) {
        var add = Privates.method(Module.class.getName(), method, 2);
        var _ = Privates.call(add, module, names[1], loader.getUnnamedModule());
      }
    }
  }
}
