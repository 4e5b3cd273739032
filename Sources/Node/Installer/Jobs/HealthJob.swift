/// `health` without a step: waits until all services of the active release are ready.
struct HealthJob {
  let context: InstallerContext
  let options: HealthOptions

  /// Waits, and returns 0 if the services are ready, 1 if they are not, and 3 if they cannot be asked.
  func run() -> Int32 {
    guard context.isRunningSystem else {
      context.console.logUsageError(
        "without STEP, health asks the running system and not \(context.options.root)")
      return FirstBootCommand.health.misconfigurationStatus
    }
    let health = ReleaseHealth(tree: context.tree, manager: context.serviceManager, console: context.console)
    return health.waitUntilReady(options: options)
  }
}
