import Bundles
import Encodings
import Testing

struct FirstBootPlanTests {
  /// Every member that the file can have, in the order of the writer.
  private static let whole = """
    {"version":1,"node":"node01","mode":"join","cluster_config":"/etc/c.json","authorities":["/etc/ca.crt"],\
    "certificates":[{"authority":"/a","certificate":"/c","key":"/k"}],\
    "groups":[{"group":"meta","service":"zoo","voters":[["a:1","10.0.0.1:1"],["b:1"]]}],\
    "state_directory":"/var/lib/first","cluster_health_timeout_ms":3000,"steps":{"zoo":{\
    "join":{"when":"before-start","post":"/add","leader_url":"https://a:2","leader_srv":"_z._tcp.a",\
    "json":{"b":0.5,"a":[1]},"ok":[200],"member":[409],"method":"PUT","headers":{"X-A":"b"},\
    "retry":{"attempts":5,"first_delay_ms":1,"longest_delay_ms":2},"health_timeout_ms":7},\
    "setup":{"post":"/setup","port":80,"server":"http://a:80","method":"PATCH","headers":{"X-B":""},"json":{},\
    "ok":[201],"done":[],"retry":{"attempts":1,"first_delay_ms":3,"longest_delay_ms":4},"health_timeout_ms":8}}},\
    "health":{"zoo":{"live":{"tcp":1,"address":"10.0.0.1"},"ready":{"http":"http://a/up","headers":{"Host":"shop"},\
    "json":{"z":"1","a":"2"},"body":"ok","status":[200,204],"quorum":"meta"}},\
    "names":{"live":{"dns":53,"name":"a","answer":"10.0.0.1","address":"::1"},"ready":{"command":["true"]}},\
    "bare":{}}}
    """

  @Test func `what is read is written with the same bytes`() throws {
    let file = try JSONReader.parse(Array(Self.whole.utf8)).pretty
    let again = try FirstBootPlan(reading: file).encoded
    #expect(String(decoding: again, as: UTF8.self) == String(decoding: file, as: UTF8.self))
  }

  @Test(arguments: [
    (#""Host":"shop""#, #""Host":"a\nB: c""#, "health.zoo.ready: header Host is not a line of text"),
    (#"{"Host":"shop"}"#, #"["Host"]"#, "health.zoo.ready: headers is not an object"),
    ("before-start", "later", "steps.zoo.join: when must be before-start, after-live or after-ready"),
    ("/var/lib/first", "/var/lib/../x", "first-boot.json: state_directory must be inside /var/lib"),
  ])
  func `a mistake is named with its place`(right: String, wrong: String, message: String) {
    let fault = #expect(throws: ConfigurationFault.self) {
      try FirstBootPlan(reading: Array(Self.whole.replacing(right, with: wrong).utf8))
    }
    #expect(fault?.message == message)
  }
}
