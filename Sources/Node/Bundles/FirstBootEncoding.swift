internal import Encodings

extension FirstBootPlan {
  /// The bytes of the file.
  public var encoded: [UInt8] {
    let steps = services.filter { $0.join != nil || $0.setup != nil }.map { service in
      JSONValue.Member(service.name, .object(["join": service.join?.json, "setup": service.setup?.json]))
    }
    let health = services.map { service in
      JSONValue.Member(service.name, .object(["live": service.live?.step, "ready": service.ready?.step]))
    }
    return JSONValue.object([
      "version": .integer(1), "node": .string(node), "mode": mode.map { .string($0) },
      "cluster_config": clusterConfig.map { .string($0) },
      "authorities": authorities.isEmpty ? nil : .strings(authorities),
      "certificates": certificates.isEmpty ? nil : .array(certificates.map { $0.json }),
      "secrets": secretPaths.map { .strings($0) },
      "groups": groups.isEmpty ? nil : .array(groups.map { $0.json }),
      "state_directory": .string("/" + state), "cluster_health_timeout_ms": .integer(patience),
      "steps": .object(steps), "health": .object(health),
    ]).pretty
  }
}

extension FirstBootPlan.Certificates {
  fileprivate var json: JSONValue {
    .object(["authority": .string(authority), "certificate": .string(certificate), "key": .string(key)])
  }
}

extension FirstBootPlan.Group {
  fileprivate var json: JSONValue {
    .object([
      "group": .string(name), "service": .string(service), "voters": .array(voters.map { .strings($0) }),
    ])
  }
}

extension FirstBootPlan.Join {
  fileprivate var json: JSONValue {
    .object([
      "when": .string(moment.rawValue), "post": .string(request.path),
      "leader_url": leader.map { .string($0) },
      "leader_srv": leaderRecords.map { .string($0) }, "json": request.body, "ok": .numbers(request.accepted),
      "member": .numbers(request.already), "method": request.method.map { .string($0) },
      "headers": .pairs(request.headers), "retry": request.retry.json,
      "health_timeout_ms": .integer(request.patience),
    ])
  }
}

extension FirstBootPlan.Setup {
  fileprivate var json: JSONValue {
    .object([
      "post": .string(request.path), "port": .integer(port), "server": server.map { .string($0) },
      "method": request.method.map { .string($0) }, "headers": .pairs(request.headers), "json": request.body,
      "ok": .numbers(request.accepted), "done": .numbers(request.already), "retry": request.retry.json,
      "health_timeout_ms": .integer(request.patience),
    ])
  }
}

extension FirstBootPlan.Retry {
  fileprivate var json: JSONValue {
    .object([
      "attempts": .integer(attempts), "first_delay_ms": .integer(first),
      "longest_delay_ms": .integer(longest),
    ])
  }
}

extension BundleManifest.Probe {
  /// As first-boot.json has it.
  fileprivate var step: JSONValue {
    let quorum = quorum.map { JSONValue.string($0) }
    let address = address.map { JSONValue.string($0) }
    switch kind {
    case .tcp(let port): return .object(["tcp": .integer(port), "address": address, "quorum": quorum])
    case .http(let url, let fields, let body):
      return .object([
        "http": .string(url), "headers": .pairs(headers), "json": .pairs(fields.map { ($0.key, $0.value) }),
        "body": body.map { .string($0) }, "status": statuses.isEmpty ? nil : .numbers(statuses),
        "follow_redirects": followsRedirects ? .bool(true) : nil,
        "quorum": quorum,
      ])
    case .dns(let port, let name, let answer):
      return .object([
        "dns": .integer(port), "name": .string(name), "answer": answer.map { .string($0) },
        "address": address,
        "quorum": quorum,
      ])
    case .command(let words): return .object(["command": .strings(words), "quorum": quorum])
    }
  }
}

extension JSONValue {
  fileprivate static func numbers(_ numbers: [Int]) -> JSONValue { .array(numbers.map { .integer($0) }) }

  /// An object of texts; `nil` without any.
  fileprivate static func pairs(_ pairs: FirstBootPlan.Headers) -> JSONValue? {
    pairs.isEmpty ? nil : .object(pairs.map { Member($0.name, .string($0.value)) })
  }
}
