/// Version 0.5.0 and earlier forgot an order's nonce when its installation ended, but earlier generations still have it.
extension BootPlan {
  /// Gives the installed machines that boot GRUB the nonces by which it recognises their disks.
  ///
  /// - Parameters:
  ///   - generation: The newest generation to look at.
  ///   - loadPlan: Returns the plan of a generation, or `nil` if that has been deleted.
  public mutating func recoverInstallationNonces<Failure>(
    from generation: Int, loadPlan: (Int) throws(Failure) -> BootPlan?
  ) throws(Failure) {
    var pending = machines.indices.filter { index in
      let history = machines[index].history
      return machines[index].bootsByGRUB && history.installation != nil && history.installationNonce == nil
    }
    // `boot installed` recorded the nonce as the installation. Any other number matches no disk, but saves the next search.
    for index in pending { machines[index].history.installationNonce = machines[index].history.installation }
    var number = generation
    while !pending.isEmpty, number > 0, let plan = try loadPlan(number) {
      let records = MachineRecords(of: plan)
      var stillPending: [Int] = []
      for index in pending {
        guard let record = records[machines[index]].first else { continue }
        if record.history.installation == machines[index].history.installation {
          stillPending.append(index)
        } else if let order = record.order {
          machines[index].history.installationNonce = String(order.nonce.prefix(16))
        }
      }
      pending = stillPending
      number -= 1
    }
  }
}
