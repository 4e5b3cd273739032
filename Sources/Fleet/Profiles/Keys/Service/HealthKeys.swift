internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// `health`.
extension ServiceSchema {
  private static let probeCommon = [
    Field("quorum", .scalar(Grammar.name), "Group whose majority it waits for.", example: "store")
  ]

  private static func probeHost(_ grammar: ScalarType) -> Field {
    Field(
      "host", .value(grammar),
      "Address that the node asks, if the service does not listen at the default. An HTTP probe also takes a name.",
      default: .described("the node itself"), example: "127.0.0.2")
  }

  static let probes =
    [
      ObjectSchema(
        "a TCP probe",
        [
          Field("tcp", .scalar(Grammar.name), required: true, "Name of the port.", example: "api"),
          probeHost(Grammar.address.scalarType),
        ]
          + probeCommon)
    ]
    + ["http", "https"].map { scheme in
      ObjectSchema(
        "an HTTP probe",
        [
          Field(scheme, .scalar(Grammar.name), required: true, "Name of the port.", example: "api"),
          Field("path", .value(Grammar.urlPath), "URL path.", default: .value("/"), example: "/health"),
          Field(
            "headers", .map(key: Grammar.headerName, value: .value(Grammar.headerValue)),
            "Headers of the request. They are readable on the node, so they must not contain secrets.",
            example: "{Host: shop.my.example}"),
          Field(
            "json", .map(key: Grammar.fileName, value: .value(Grammar.text)),
            "Fields that the response must contain.", example: "{status: healthy}"),
          Field("body", .value(Grammar.text), "Full response to expect.", example: "ok"),
          Field(
            "status", statuses, "Statuses that mean the service is healthy.", default: .value("[200]"),
            example: "[200, 204]"),
          Field(
            "follow-redirects", .scalar(Grammar.boolean),
            "Whether the probe follows up to five redirects within the site, and judges the last answer.",
            default: .value("false"), example: "true"),
          probeHost(Grammar.host),
        ] + probeCommon)
    } + [
      ObjectSchema(
        "a DNS probe",
        [
          Field("dns", .scalar(Grammar.name), required: true, "Name of the port.", example: "dns"),
          Field(
            "name", .value(Grammar.domain), required: true, "Name to query.", example: "health.my.example"),
          Field("answer", .value(Grammar.address), "Address to expect.", example: "192.168.100.11"),
          probeHost(Grammar.address.scalarType),
        ] + probeCommon),
      ObjectSchema(
        "a command probe",
        [
          Field(
            "command", .list(word, minimum: 1), required: true,
            "Command that exits with 0 if the service is healthy.", example: "[/usr/bin/store, status]")
        ]
          + probeCommon),
    ]
}
