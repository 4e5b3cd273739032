internal import Encodings
internal import SecretStore

/// Reads and changes the resources of a BMC, in the ways that the makers differ in.
struct RedfishService: Sendable {
  private static let mostMembers: Int = 256

  let curl: Curl
  let key: BMCKey
  let patience: Patience

  /// The link to the systems. The root needs no password by the standard, so a wrong one is not sent twice.
  func systems() throws(BMCFailure) -> String {
    var root: RedfishAnswer = try send(Curl.Request(link: Curl.root, logsIn: false))
    if root["Systems"] == nil { root = try get(Curl.root) }
    guard let link = root["Systems"]?.link else { throw BMCFailure(.other, "has no systems") }
    return link
  }

  func get(_ link: String) throws(BMCFailure) -> RedfishAnswer {
    let answer: RedfishAnswer = try read(link)
    guard answer.body?.members != nil else {
      throw BMCFailure(
        .other, "does not answer GET \(curl.login.quoted(link)) with the JSON of a resource",
        help: "check `power.address`, and that Redfish is enabled on the BMC")
    }
    return answer
  }

  /// The links of a collection, from all its pages.
  func members(of collection: String) throws(BMCFailure) -> [String] {
    var (links, next): ([String], String?) = ([], collection)
    while let link = next {
      let page: RedfishAnswer = try get(link)
      let found: [String] = (page["Members"]?.elements ?? []).compactMap(\.link).filter {
        !links.contains($0)
      }
      links += found
      next = found.isEmpty ? nil : page["Members@odata.nextLink"]?.text
      guard links.count <= Self.mostMembers else {
        throw BMCFailure(
          .other, "lists more than \(Self.mostMembers) members in \(curl.login.quoted(collection))")
      }
    }
    return links
  }

  func post(_ body: JSONValue, to link: String) throws(BMCFailure) {
    let request: Curl.Request = Curl.Request(method: "POST", link: link, body: body)
    try finish(request, try send(request))
  }

  /// Some BMCs need If-Match, some refuse their own weak tag, and some refuse the header.
  func patch(_ body: JSONValue, of link: String, entityTag: String?) throws(BMCFailure) {
    var request: Curl.Request = Curl.Request(method: "PATCH", link: link, body: body, entityTag: entityTag)
    var answer: RedfishAnswer = try send(request)
    let others: [String?] = [entityTag.map { String($0.trimmingPrefix("W/")) }, nil, "*"]
    for tag in others where [412, 428].contains(answer.status) && tag != request.entityTag {
      request.entityTag = tag
      answer = try send(request)
    }
    try finish(request, answer)
  }

  private func read(_ link: String) throws(BMCFailure) -> RedfishAnswer {
    let request: Curl.Request = Curl.Request(link: link)
    return try patience.whileBusy { () throws(BMCFailure) -> RedfishAnswer in
      let answer: RedfishAnswer = try send(request)
      guard answer.isSuccess else { throw refusal(of: request, answer) }
      return answer
    }
  }

  /// Waits for the task of a request that was only accepted.
  private func finish(_ request: Curl.Request, _ answer: RedfishAnswer) throws(BMCFailure) {
    guard answer.isSuccess else { throw refusal(of: request, answer) }
    guard answer.status == 202, let monitor = answer.headers.value(of: "Location") else { return }
    let isDone: Bool? = try patience.poll { () throws(BMCFailure) -> Bool? in
      let task: RedfishAnswer = try send(Curl.Request(link: monitor))
      // A BMC may forget a task that has ended. The caller reads the result back.
      if [404, 410].contains(task.status) { return true }
      let state: String = task["TaskState"]?.text ?? "Completed"
      if task.status == 503 { return nil }
      guard task.isSuccess, !["Exception", "Killed", "Cancelled"].contains(state) else {
        throw BMCFailure(
          .other, "has accepted the request, but its task has failed: \(curl.summary(of: task))")
      }
      return task.status != 202 && state == "Completed" ? true : nil
    }
    if isDone == nil { throw BMCFailure(.other, "has not finished its task after \(patience.seconds) s") }
  }

  /// Sends a request again only after an answer that says that it was not carried out.
  private func send(_ first: Curl.Request) throws(BMCFailure) -> RedfishAnswer {
    var request: Curl.Request = first
    let redirects: [Int] = request.method == "GET" ? [301, 302, 303, 307, 308] : [301, 307, 308]
    for _ in 0..<5 {
      let answer: RedfishAnswer = try curl.send(request, key: key)
      if redirects.contains(answer.status), let location = answer.headers.value(of: "Location") {
        request.link = location
      } else if [308, 404].contains(answer.status), request.link == first.link {
        request.link = first.link.hasSuffix("/") ? String(first.link.dropLast()) : first.link + "/"
      } else {
        return answer
      }
    }
    throw BMCFailure(.other, "redirects \(curl.login.quoted(first.link)) without end")
  }

  private func refusal(of request: Curl.Request, _ answer: RedfishAnswer) -> BMCFailure {
    // A bare 503 may come from the BMC's proxy, behind which a reset has happened.
    let isBusy: Bool = answer.asksToWait || answer.status == 503 && request.method != "POST"
    return BMCFailure(
      isBusy ? .busy : [400, 404, 405, 501].contains(answer.status) ? .unsupported : .other,
      "answers \(request.method) \(curl.login.quoted(request.link)) with \(curl.summary(of: answer))")
  }
}
