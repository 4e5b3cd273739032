/// The health check that `init` gives an app. It asks as a proxy would, so that the request reaches the app's own code.
enum AppHealth {
  /// Without 400, which is how frameworks refuse a name before any of that code runs.
  private static let statuses: String =
    "[200, 204, 301, 302, 303, 307, 308, 401, 403, 404, 405, 422, 426, 501]"

  static func headers(for site: SiteName?) -> String {
    "headers: {Host: \(ProfileText.scalar(site?.description ?? "localhost")), X-Forwarded-Proto: https}"
  }

  /// - Parameter choosesAddress: Whether the app decides by itself where it listens.
  static func text(for site: SiteName?, choosesAddress: Bool) -> String {
    let host: String =
      site == nil && choosesAddress
      ? "127.0.0.2  # Like clients, this does not reach an app that listens only on 127.0.0.1." : "127.0.0.1"
    return """
      # A node rolls back if the app fails this health check. If the app has a page for that, name it in `path`
      # and delete `status`. `Host` has to be a name that it allows. If it does not speak HTTP, write `ready: {tcp: web}`.
      health:
        ready:
          http: web
          host: \(host)
          \(headers(for: site))
          path: /
          follow-redirects: true
          status: \(statuses)
      """
  }
}
