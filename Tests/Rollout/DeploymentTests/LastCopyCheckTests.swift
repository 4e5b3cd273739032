import FleetModel
import Testing

@testable import Deployment
@testable import FleetAccess

struct LastCopyCheckTests {
  @Test func `a certificate is missing unless the store has both of its files`() throws {
    let name = try #require(Name("site"))
    let certificate = Array("certificate".utf8)
    let key = Array("key".utf8)
    var history = SecretHistory()
    history.files = [
      "/etc/site.crt": SecretHistory.File(mark: history.mark(of: certificate), key: "keys/given.site.crt"),
      "/etc/site.key": SecretHistory.File(mark: history.mark(of: key), key: "keys/given.site.key"),
    ]
    let files = history.files.keys.map { DeliveredFile(path: $0, role: .declared(name, .givenCertificate)) }

    func missingNames(givenStoredValues values: [[UInt8]]) -> Set<String> {
      LastCopyCheck.findSecretsMissingFromStore(in: history, expectedFiles: files) { values }.all
    }

    #expect(missingNames(givenStoredValues: [certificate]) == ["site"])
    #expect(missingNames(givenStoredValues: [key]) == ["site"])
    #expect(missingNames(givenStoredValues: [certificate, key]).isEmpty)
  }
}
