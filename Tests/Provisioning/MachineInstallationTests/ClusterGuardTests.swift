import Diagnostics
import FleetModel
import Testing

@testable import FleetAccess
@testable import MachineInstallation

@Suite struct ClusterGuardTests {
  private let names = ["a", "b", "c"].compactMap { Name($0) }

  private func objection(
    isFormed: Bool, chosen: Int = 1, running: Int, unready: Int = 0, wasInstalled: Bool = true
  ) -> String {
    let voters = names.map { Sourced($0, .standard("test")) }
    let cluster = ClusterGuard(
      isFormed: isFormed,
      groups: [QuorumGroup(name: voters[0], service: voters[0], voters: voters, leader: voters[0])],
      chosen: Set(names.prefix(chosen)),
      others: RunningVoters(answering: Set(names.suffix(running)), ready: [names[0]: running - unready]))
    return cluster.objection(to: names[0], wasInstalled: wasInstalled)?.text ?? ""
  }

  @Test func `a formed fleet loses one voter at a time, and only with a majority of others`() {
    #expect(objection(isFormed: true, running: 2) == "")
    #expect(objection(isFormed: true, running: 1).contains("cannot be spared"))
    #expect(objection(isFormed: true, running: 2, unready: 1).contains("cannot be spared"))
    #expect(objection(isFormed: true, chosen: 2, running: 1).contains("has formed"))
  }

  @Test func `an initial member is not installed again beside its running cluster`() {
    #expect(objection(isFormed: false, chosen: 3, running: 0) == "")
    #expect(objection(isFormed: false, running: 2, wasInstalled: false) == "")
    #expect(objection(isFormed: false, running: 2).contains("second cluster"))
  }
}
