# Like nginx, this server reads its certificate once, and not as root.
let
  server = builtins.toFile "server.py" ''
    import http.server, socketserver, ssl
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain("/var/lib/tls/site.crt", "/var/lib/tls/site.key")
    socketserver.TCPServer.allow_reuse_address = True
    server = socketserver.TCPServer(("", 8443), http.server.SimpleHTTPRequestHandler)
    server.socket = context.wrap_socket(server.socket, server_side=True)
    server.serve_forever()
  '';
in
{
  systemd.services.site = {
    wantedBy = [ "multi-user.target" ];
    serviceConfig = {
      ExecStart = "/usr/bin/python3 ${server}";
      User = "daemon";
    };
  };
  # This runs first. The stand-in applies the rules of tmpfiles at every switch, and NixOS only if they have changed.
  system.activationScripts."0-owner" = "stat -c %U /var/lib/tls/site.key >/run/owner-before-switch";
}
