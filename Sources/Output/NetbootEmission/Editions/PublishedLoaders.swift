/// Finds how a root starts each machine, so that a publication can keep its boot loader.
public struct PublishedLoaders: Sendable {
  private let records: MachineRecords

  public init(of plan: BootPlan) {
    var plan = plan
    // `boot collect` may have deleted the images of a machine that is no longer published.
    for index in plan.departed.indices { plan.departed[index].unified = [] }
    records = MachineRecords(of: plan.keeping { !$0.bootsByIPXE })
  }

  /// Returns the root's record of a machine that boots GRUB or a unified image, also after a rename.
  public subscript(machine: BootMachine) -> BootMachine? {
    records[machine].first { $0.sharesNameOrCard(with: machine) }
  }

  /// Returns the machine with its published boot loader, unless it asks for another one.
  ///
  /// A unified image contains the kernel, the archives and the command line, so these stay with it.
  public func apply(to machine: BootMachine) -> BootMachine {
    guard machine.bootsByIPXE, let record = self[machine] else { return machine }
    var result = machine
    result.bootsByGRUB = record.bootsByGRUB
    guard !record.unified.isEmpty else { return result }
    result.unified = record.unified.filter { $0.nonce == nil || $0.nonce == record.order?.nonce }
    result.kernel = record.kernel
    result.initrds = record.initrds
    result.kernelVersion = record.kernelVersion
    result.drivers = record.drivers
    result.diskGuard = record.diskGuard
    result.words =
      record.words.filter { !$0.hasPrefix("imagegen.") } + machine.words.filter { $0.hasPrefix("imagegen.") }
    return result
  }
}

extension BootMachine {
  /// Whether it has neither GRUB nor a unified image.
  public var bootsByIPXE: Bool { !bootsByGRUB && unified.isEmpty }
}
