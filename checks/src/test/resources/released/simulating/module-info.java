module simulating {
  requires dev.dcore.sim;

  opens simulating to
      dev.dcore.kernel,
      dev.dcore.sim;
}
