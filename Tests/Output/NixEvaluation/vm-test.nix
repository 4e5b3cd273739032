# Instantiates a test in virtual machines, and returns what its driver gives to the type checker and the linter.
test:
# In place of a test that does not evaluate, the flake offers a derivation with the cause.
builtins.seq (test.cause or test.drvPath) {
  script = test.config.testScriptString;
  driverCommands = test.driver.buildCommand;
}
