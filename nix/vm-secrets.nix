# The script that makes the throw-away secrets of the fleet's test: $out/NODE/PATH for the `files` of each node.
# Keys with the same `id` are one key, and so are their certificates.
files:
let
  quote = text: "'${builtins.replaceStrings [ "'" ] [ "'\\''" ] text}'";
  algorithms = {
    ecdsa-p256 = "EC -pkeyopt ec_paramgen_curve:P-256";
    ecdsa-p384 = "EC -pkeyopt ec_paramgen_curve:P-384";
    ed25519 = "ED25519";
  };
  key = one: ''
    [ -e ${one.id}.key ] || openssl genpkey -algorithm ${algorithms.${one.algorithm}} -out ${one.id}.key
  '';
  certificate =
    one:
    let
      issuer = if one ? issuer then "-CA ${one.issuer.id}.crt -CAkey ${one.issuer.id}.key" else "";
      extensions = map (text: "-addext ${quote text}") one.extensions;
    in
    ''
      ${if one ? issuer then certificate one.issuer else ""}${key one}
      [ -e ${one.id}.crt ] || openssl req -x509 -days 36500 -key ${one.id}.key -out ${one.id}.crt \
        -subj ${quote "/CN=${one.subject}"} ${issuer} ${toString extensions}
    '';
  print =
    file:
    if file ? key then
      "${key file.key}cat ${file.key.id}.key"
    else if file ? certificate then
      "${certificate file.certificate}cat ${file.certificate.id}.crt"
    else
      "printf %s ${quote file.text}";
  write = node: file: ''
    ${print file} >value
    install -D -m 0644 value "$out"/${node}${quote file.path}
  '';
  steps = builtins.concatMap (node: map (write node) files.${node}) (builtins.attrNames files);
in
''
  export OPENSSL_CONF=/dev/null
  mkdir "$out"
  ${builtins.concatStringsSep "" steps}
''
