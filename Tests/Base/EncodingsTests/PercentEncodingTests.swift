import Encodings
import Testing

@Suite struct PercentEncodingTests {
  @Test func `only a percent sign with two digits is decoded`() {
    #expect(PercentEncoding.decode("%41%c3%A4%+5%zz%4") == "Aä%+5%zz%4")
  }
}
