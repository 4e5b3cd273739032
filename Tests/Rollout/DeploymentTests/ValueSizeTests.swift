import FleetAccess
import FleetModel
import Testing

@testable import Deployment

struct ValueSizeTests {
  @Test(arguments: [
    ("Node", MemoryLayout<Node>.size, 448),
    ("Service", MemoryLayout<Service>.size, 448),
    ("Fleet", MemoryLayout<Fleet>.size, 224),
    ("FleetNode", MemoryLayout<FleetNode>.size, 288),
    ("DeploymentPlan", MemoryLayout<DeploymentPlan>.size, 288),
    ("DeploymentStep", MemoryLayout<DeploymentStep>.size, 96),
    ("ExecutionContext", MemoryLayout<ExecutionContext>.size, 160),
  ])
  func `a value that many types hold stays small`(type: String, bytes: Int, limit: Int) {
    #expect(bytes <= limit, "mark the large fields of \(type) @Indirect: docs/decisions.md#large-values")
  }
}
