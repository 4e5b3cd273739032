import Bundles
import Testing

@testable import Installer

/// Tests/Node/FirstBoot compares whole answers with curl's; here they come in pieces of every size.
struct WebAnswerTests {
  private static let ok = "HTTP/1.1 200 OK\r\n"
  private static let chunked = ok + "Transfer-Encoding: Chunked\r\n\r\n"

  private func answer(_ text: String, inPiecesOf size: Int) -> WebClient.Response {
    let bytes = Array(text.utf8)
    var reader = ResponseReader()
    for start in stride(from: 0, to: bytes.count, by: size) {
      if let answer = reader.consume(bytes[start..<min(bytes.count, start + size)]) { return answer }
    }
    return reader.responseAtEndOfStream
  }

  @Test(arguments: [
    ok + "\r\nhello", ok + "Content-Length: 5\r\n\r\nhello and more",
    "HTTP/1.0 200\ncontent-length:5, 5\n\nhello",
    "HTTP/1.1 103 Early Hints\r\nContent-Length: 1\r\n\r\n" + ok + "\r\nhello",
    chunked + "2;a=b\r\nhe\r\n003\r\nllo\r\n0\r\nA: b\r\n\r\n",
    ok + "Content-Length: 1\r\nTransfer-Encoding: chunked\r\n\r\n5\r\nhello\r\n0\r\n\r\n",
  ])
  func `an answer is the same however it arrives`(text: String) {
    for size in 1...text.utf8.count {
      #expect(answer(text, inPiecesOf: size) == .status(200, Array("hello".utf8)))
    }
  }

  @Test(arguments: [ok + "Content-Length: 5\r\n\r\nhello", chunked + "5\r\nhello\r\n0\r\n\r\n"])
  func `no beginning of an answer is taken for all of it`(text: String) {
    for count in 0..<text.utf8.count {
      #expect(
        answer(String(decoding: text.utf8.prefix(count), as: UTF8.self), inPiecesOf: 7)
          == .failure(.connectionClosed))
    }
  }

  @Test(arguments: [
    "SSH-2.0", "HTTP/1.1 20 OK\r\n\r\n", "HTTP/1.1 +20 OK\r\n\r\n", "HTTP/2 200\r\n\r\n",
    ok + "no colon\r\n\r\n",
    ok + "Content-Length: -1\r\n\r\n", ok + "Content-Length: 1\r\nContent-Length: 2\r\n\r\nab",
    ok + "Content-Length: 99999999999999999999\r\n\r\n", chunked + "ffffffffffffffffff\r\n",
    chunked + "-1\r\n",
    chunked + "1\r\nab\r\n0\r\n\r\n",
  ])
  func `what does not say where it ends is not HTTP`(text: String) {
    #expect(answer(text, inPiecesOf: 3) == .failure(.notHTTP))
  }

  @Test func `headers and interim answers without end are refused`() {
    for text in [
      Self.ok + String(repeating: "A: b\r\n", count: 20_000),
      String(repeating: "HTTP/1.1 100\n\n", count: 9000),
    ] {
      #expect(answer(text, inPiecesOf: 4096) == .failure(.other("the headers of the answer are too long")))
    }
  }

  @Test(arguments: [("A", "b\r\nC: d"), ("A b", "c"), ("@file", "c"), ("", "c")])
  func `a header that is not one line is not sent`(name: String, value: String) {
    let request = WebRequest(url: "http://127.0.0.1/", headers: [(name, value)])
    #expect(
      WebClient(calls: LabCalls()).send(request, timeoutSeconds: 1)
        == .failure(.other("invalid header \(name)")))
  }
}
