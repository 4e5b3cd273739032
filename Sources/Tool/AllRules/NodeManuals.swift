internal import Bundles

extension NodeRule {
  /// What `imagegen explain` says of the rule. Not beside the rule, so that the installer does without these texts.
  var manual: NodeManual {
    switch self {
    case .signature:
      NodeManual(
        "ND001", "invalid-signature",
        finds: """
          A bundle that is not signed, has an invalid signature, or has fewer signatures than the node's \
          threshold.
          """,
        why: "Whoever can change an unsigned bundle can run programs as root on the node.",
        example: "1 of 2 required signatures are valid",
        instead: "imagegen build shop --signatures DIR  # with the other signer's build")
    case .key:
      NodeManual(
        "ND002", "untrusted-key",
        finds: """
          A signature of a key that is revoked or unknown to the node; a file in /etc/imagegen/keys.d that \
          is weak, cannot be read or can be replaced by other users.
          """,
        why: """
          The node cannot tell who made the bundle. A list of revoked keys that it does not understand \
          might name the signer.
          """,
        example: "/etc/imagegen/keys.d/revoked:2: not a key identifier of 16 hexadecimal digits",
        instead: """
          correct the file that the message names, or copy secrets/FLEET/keys/release.pub to \
          /etc/imagegen/keys.d
          """)
    case .floor:
      NodeManual(
        "ND003", "lower-sequence",
        finds: "A release whose sequence is lower than one that was active on this node.",
        why:
          "An old bundle keeps its valid signature, and would reintroduce bugs that have been fixed since.",
        example: "sequence 4 is lower than 6, which was already active on this node",
        instead: """
          increase release.sequence in fleet.yaml, also to return to earlier profiles
          imagegen rollback FLEET VERSION  # or return to a release that the nodes keep
          imagegen-install install BUNDLE --allow-downgrade 4  # or by hand, on the node
          """)
    case .digest:
      NodeManual(
        "ND004", "digest-mismatch",
        finds: "A file or attestation in the bundle that does not match its digest in the manifest.",
        why: "The bundle was damaged or changed after it was signed.",
        example: "a bundle that was changed on its way to the node",
        instead: "copy the bundle again, or build it again")
    case .node:
      NodeManual(
        "ND005", "other-node",
        finds: """
          A bundle for another node, according to /etc/imagegen/node, the active release or else the host \
          name.
          """,
        why: "The machine would take the addresses and the cluster membership of another node.",
        example: "the bundle is for node 'node01', but this is node 'node02'",
        instead: "install the bundle built for this node, or write FLEET/NODE to /etc/imagegen/node")
    case .processor:
      NodeManual(
        "ND006", "other-processor",
        finds: "A processor of another architecture, or below the x86-64 level that a program requires.",
        why: "The kernel does not start the program, or it ends at an illegal instruction.",
        example: "it needs x86-64-v3, but this processor is x86-64-v2",
        instead: "compile the program for this processor, or correct target.architecture")
    case .system:
      NodeManual(
        "ND007", "other-system",
        finds: """
          Another distribution than the bundle's, an earlier version of it, or an earlier systemd than the \
          units were written for.
          """,
        why: """
          Programs and paths may be missing. An earlier systemd ignores directives that it does not know, \
          those of sandboxes among them.
          """,
        example: "the bundle needs systemd 257 or later, but this is systemd 252",
        instead: "correct `target` in the node's profile and build again, or upgrade the system")
    case .loader:
      NodeManual(
        "ND008", "missing-loader",
        finds: "A program that is damaged, or whose dynamic loader or interpreter is missing.",
        why: "The kernel cannot start the program, and systemd reports status 203.",
        example: "its interpreter /usr/bin/python3 is missing",
        instead: "install the package that contains the interpreter, or link the program statically")
    case .library:
      NodeManual(
        "ND009", "missing-library",
        finds: """
          A library that a program or its libraries need, and that the dynamic loader would not find. It is a warning if \
          the release no longer ships a library, and the host has another copy.
          """,
        why: "The dynamic loader ends the program before it starts.",
        example: "library libpq.so.5 is missing",
        instead: "add its package to `packages`, or ship it where $ORIGIN or LD_LIBRARY_PATH leads")
    case .symbols:
      NodeManual(
        "ND010", "missing-symbol-version",
        finds: "A library that lacks a symbol version that a program needs.",
        why: "The dynamic loader ends the program before it starts.",
        example: "library libc.so.6 has no symbol version GLIBC_2.38",
        instead: "build the program on a system no newer than the node's")
    case .librarySearch:
      NodeManual(
        "ND011", "unsafe-library-path",
        finds: """
          A program that loads libraries from a relative directory, or from one in which other users can \
          place files.
          """,
        why: "Whoever places a library there runs code as the service.",
        example: "it loads libraries from /tmp/build/lib, and other users can place files there",
        instead: "link the program without this run path, or with $ORIGIN/../lib")
    case .command:
      NodeManual(
        "ND012", "missing-node-command",
        finds: """
          A missing command that the release needs: that of a probe, or on a node without apt nft for a firewall \
          or curl for probes and first-boot steps over HTTPS.
          """,
        why: "The probe or step would always fail, and the node would roll back to the previous release.",
        example: "program '/usr/bin/pg_isready' is missing",
        instead: "packages: [postgresql-client]")
    case .account:
      NodeManual(
        "ND013", "missing-node-user",
        finds: "A user who owns files or runs a service, does not exist, and is not created by the release.",
        why: "The installer cannot give files to the user, and systemd cannot start the service.",
        example: "no user named 'postgres'",
        instead: "create the user on the node, or install the package that does")
    case .kernel:
      NodeManual(
        "ND014", "missing-kernel-feature",
        finds: "A kernel module or setting of the profile that the running kernel does not have.",
        why: "systemd cannot load or set it at boot, and what needs it fails.",
        example: "the kernel has no module 'wireguard'",
        instead: "install and boot a kernel that has it, or remove it from the profile")
    case .bytes:
      NodeManual(
        "ND015", "no-space",
        finds: """
          Too little free space for the release, or a file system that is smaller than the state of a \
          service.
          """,
        why: "The installation would stop halfway, or the service would fill the disk later.",
        example:
          "the release needs 300 MiB, but only 100 are free in /var/lib/imagegen/releases",
        instead: "free some space, use a larger disk, or lower the size under `state`")
    case .inodes:
      NodeManual(
        "ND016", "no-inodes",
        finds: "Too few free inodes for the files of the release.",
        why: "The installation would stop halfway, although bytes are free.",
        example: "the release needs 1200 inodes, but only 80 are free in /var/lib/imagegen/releases",
        instead: "remove files from this file system; `df -i` shows what is free")
    case .mountOptions:
      NodeManual(
        "ND017", "unfit-mount-options",
        finds: """
          A file system that is mounted read-only where the release goes, or `noexec` where its programs \
          go.
          """,
        why: "The installer cannot write the release, or the kernel refuses to run its programs.",
        example: "/var/lib/imagegen/releases is on a file system that is mounted read-only",
        instead: "mount it with the options rw and exec")
    case .port:
      NodeManual(
        "ND018", "port-in-use",
        finds: "A port that is in use, other than by a unit that the bundle replaces.",
        why: "The service cannot bind the port and fails, while the other process answers its probes.",
        example: "tcp port 80 is in use by apache2.service",
        instead: "stop that process, or use another port for the service")
    case .address:
      NodeManual(
        "ND019", "missing-node-address",
        finds: "A port that binds to an address which the machine does not have.",
        why: "The service cannot bind the port and fails.",
        example: "no interface has address 10.0.0.7, which port 2380 binds to",
        instead: "bring up the network first, or correct the node's address in the profile",
        skipWhen: """
          The address appears before the service starts, such as that of a tunnel which the release \
          brings.
          """)
    case .unitText:
      NodeManual(
        "ND020", "invalid-bundle-unit",
        finds: "A unit with an invalid name, or with control characters in its file.",
        why: "systemd refuses the unit, or reads other lines than an operator sees.",
        example: "'-web.service' is not a valid unit name",
        instead: "correct the service in the profile and build again")
    case .requiredUnit:
      NodeManual(
        "ND021", "required-unit-missing-on-node",
        finds: """
          A required unit that the node does not have, or a unit that the release removes although another \
          one requires it.
          """,
        why: "systemd does not start a unit whose requirement is missing.",
        example: "postgresql.service is required but does not exist",
        instead: "install the package that has the unit, or remove the requirement")
    case .foreignUnit:
      NodeManual(
        "ND022", "foreign-unit",
        finds: """
          A unit that would replace a system unit or is overridden on the node, or a drop-in for a unit \
          outside the bundle.
          """,
        why: """
          The release would change a service that is not its own, or systemd would run another unit than \
          the signed one.
          """,
        example: "nginx.service is a system unit",
        instead: "rename the service, or remove the override with `systemctl revert UNIT`")
    case .mask:
      NodeManual(
        "ND023", "unit-masked-on-node",
        finds: "A unit of the bundle, or one that it requires, that is masked.",
        why: "systemd does not start a masked unit, nor what requires it.",
        example: "shop.service is masked",
        instead: "systemctl unmask shop.service")
    case .unitProgram:
      NodeManual(
        "ND024", "unit-program-missing-on-node",
        finds: """
          A program of a unit that neither the node nor the bundle has, or that is in a directory which \
          other users can write to.
          """,
        why: "systemd cannot start the service, or starts what another user has put there.",
        example: "/usr/bin/redis-server does not exist",
        instead: "install the package that contains it, or bring it as a payload")
    case .environmentFile:
      NodeManual(
        "ND025", "environment-file-missing-on-node",
        finds: "An environment file that a unit needs and neither the node nor the bundle has.",
        why: "systemd does not start the service.",
        example: "EnvironmentFile=/etc/default/shop",
        instead: "EnvironmentFile=-/etc/default/shop  # optional; or create the file")
    case .variable:
      NodeManual(
        "ND026", "variable-undefined-on-node",
        finds: "A `${VARIABLE}` in a command that neither the unit nor its environment files define.",
        why: "systemd passes an empty argument in its place.",
        example: "${PORT} is not defined",
        instead: "define it under `environment`, or in the environment file")
    case .unitAccount:
      NodeManual(
        "ND027", "unit-user-missing-on-node",
        finds: "A user in `User=` who does not exist and is not created by the release.",
        why: "systemd cannot start the service and reports status 217.",
        example: "user shop in User= does not exist",
        instead: "create the user on the node, or let the profile create it")
    case .loadedCode:
      NodeManual(
        "ND028", "variable-loads-code",
        finds: """
          A variable in `Environment=` that loads code into the service: `LD_PRELOAD`, `LD_AUDIT`, \
          `LD_ORIGIN_PATH`, `GCONV_PATH`, `BASH_ENV`, or an `LD_LIBRARY_PATH` that is relative or that other \
          users can write to.
          """,
        why: "The service would run code that the bundle's signature does not cover.",
        example: "Environment=LD_PRELOAD=/opt/shop/hook.so",
        instead: "link the library into the program, and remove the variable")
    case .certificate:
      NodeManual(
        "ND029", "other-certificate",
        finds: "A certificate that is not the one that the bundle was built with.",
        why: "Bundle and secrets come from different builds, so peers may not accept the node.",
        example: "the certificate is not the one that the bundle was built with",
        instead: "build again with today's secrets, and deliver bundle and secrets of that build")
    case .keyPair:
      NodeManual(
        "ND030", "key-mismatch-on-node",
        finds: "A certificate that does not match its private key.",
        why: "The service cannot complete a TLS handshake.",
        example: "/etc/shop/tls.key does not match the certificate",
        instead: "imagegen secrets shop --check  # then deliver both files again")
    case .certificateNames:
      NodeManual(
        "ND031", "uncovered-name-on-node",
        finds: "A certificate that lacks a name, address or usage that peers expect.",
        why: "Peers refuse the connection.",
        example: "the certificate does not cover node01.example.internal, which peers use for this node",
        instead: "imagegen secrets shop  # then deliver the new files")
    case .validity:
      NodeManual(
        "ND032", "certificate-not-valid-now",
        finds: "A certificate that has expired, or is not valid yet by the node's clock.",
        why: "Peers refuse the connection.",
        example: "the certificate expired 2026-03-01T00:00:00Z",
        instead: "imagegen secrets shop  # then build again; or set the node's clock")
    case .authority:
      NodeManual(
        "ND033", "other-issuer-on-node",
        finds: "A certificate that was not issued by the CA that peers trust, by name and key identifier.",
        why: "Peers refuse the connection.",
        example: "the certificate was not issued by CA /etc/shop/ca.crt",
        instead: "imagegen secrets shop  # then deliver the new files")
    case .secretMode:
      NodeManual(
        "ND034", "open-secret-on-node",
        finds: "A private key or other secret that belongs to the wrong user, or that other users can read.",
        why: "The service cannot read it, or every user of the node can.",
        example: "the secret must belong to shop and be unreadable for other users",
        instead: "chown shop FILE && chmod 0600 FILE  # on the node")
    case .clockSource:
      NodeManual(
        "ND035", "clock-not-synchronised",
        finds: "A clock that the kernel does not report as synchronised.",
        why: "Certificates, leases and elections fail when the clocks of nodes drift apart.",
        example: "the clock is not synchronised with a time server",
        instead:
          "timedatectl set-ntp true  # on the node; if that is on, check gateway, dns and ntp of its network",
        skipWhen: "The clock is right by other means, such as the host of a virtual machine or container.")
    case .date:
      NodeManual(
        "ND036", "clock-before-release",
        finds: "A clock that is earlier than the release date.",
        why: "The clock or the date is wrong, and the node would misjudge certificates.",
        example: "the clock is earlier than the release date",
        instead: "set the node's clock, or correct release.epoch in fleet.yaml")
    case .peerName:
      NodeManual(
        "ND037", "unresolved-peer",
        finds: "A peer whose name the node cannot resolve.",
        why: "The service cannot reach the peer, and its group may not get a majority.",
        example: "cannot resolve node02.example.internal",
        instead: "add the name to the DNS, or to /etc/hosts",
        skipWhen: "The name resolves by the time the service starts, or the peer does not exist yet.")
    case .quorum:
      NodeManual(
        "ND038", "too-few-peers",
        finds: """
          Too few voters of a group that answer for a majority, now or while this node restarts, unless the cluster is \
          only forming. Voters without a TCP port that this node can reach cause only a warning.
          """,
        why: "The group stops serving, or the new release cannot become ready.",
        example: "only 1 of 2 peers answer; group etcd loses its majority while this node restarts",
        instead: "start the other nodes first",
        skipWhen: "The group is down already and this release repairs it, or an outage is planned.")
    case .otherSet:
      NodeManual(
        "ND039", "same-sequence",
        finds: """
          A release with the sequence of the active one, but with another version, date, domain, voters or \
          CAs. `deploy` also refuses any other content if another checkout has deployed the active one.
          """,
        why:
          "One operator would undo the change of another, or nodes of one sequence would disagree about their fleet.",
        example: "a different build with sequence 6 is active on this node",
        instead: "increase release.sequence in fleet.yaml",
        skipWhen: "All nodes get this build, and the one with the same sequence was only a trial.")
    case .foreignFile:
      NodeManual(
        "ND040", "foreign-file",
        finds:
          "A file in the way that does not come from a bundle, or such a drop-in for a unit of the release.",
        why: """
          The release would replace what an operator or a package has put there, or the drop-in would \
          change the signed unit.
          """,
        example: "/etc/shop/shop.conf  # written by hand before the first release",
        instead: "copy what you need into the profile, then remove the file",
        skipWhen:
          "The release is to take over a node that was set up by hand. The installer sets the file aside.")
    case .edit:
      NodeManual(
        "ND041", "edited-release",
        finds: "A file of the active release that differs from its signed version.",
        why: "The next release replaces the file, and a change that an operator needed is lost.",
        example: "vi /etc/shop/shop.conf  # on the node",
        instead: "make the change in the profile; `imagegen-install attest` lists what differs",
        skipWhen: "The change is in the profile now, or is not needed any more.")
    case .ownFolder:
      NodeManual(
        "ND042", "unsafe-installer-directory",
        finds: """
          A directory of the installer that other users can write to, a file of the bundle inside one, or \
          a link on the way to a file.
          """,
        why: "Another user could replace a release, or lead the installer to write elsewhere as root.",
        example: "/var/lib/imagegen must be a directory that only root can write to",
        instead: "chown root /var/lib/imagegen && chmod go-w /var/lib/imagegen  # on the node")
    case .missingContent:
      NodeManual(
        "ND043", "missing-content",
        finds: """
          A secret that the node does not have and that is not delivered, or a leftover `<PLACEHOLDER>` in \
          a file.
          """,
        why: "The service cannot start, or takes the placeholder for a value.",
        example: "the secret is missing",
        instead:
          "imagegen secrets shop  # then deliver the secrets with the bundle; or fill in the placeholder")
    case .diskLayout:
      NodeManual(
        "ND044", "other-disk-layout",
        finds: """
          A file system of the disk layout that is not mounted, has another type, or is over a tenth \
          smaller.
          """,
        why: "Services would write their state to another disk than planned, which may fill up.",
        example: "nothing is mounted at /var/lib",
        instead: "mount the file system, or correct `disk` in the node's profile",
        skipWhen: "The disks were set up in another way on purpose, and have enough room.")
    case .orderingCycle:
      NodeManual(
        "ND045", "ordering-cycle-on-node",
        finds: "An ordering cycle of the bundle's units together with the node's own.",
        why: "systemd skips one unit of the cycle at the next boot.",
        example: "shop.service after backup.service after shop.service",
        instead: "remove one of these dependencies")
    case .memory:
      NodeManual(
        "ND046", "too-little-memory",
        finds: "A machine with less memory than its profile says.",
        why: "The kernel may end services for lack of memory.",
        example: "the plan needs 4294967296 bytes of memory, but this machine has 2062917632",
        instead: "add memory, or change machine.memory in the profile",
        skipWhen: "The services fit into the memory that the machine has.")
    case .unconfirmed:
      NodeManual(
        "ND047", "unconfirmed-release",
        finds: "An active release that still waits for its confirmation.",
        why: "The node may yet have to roll back, and another release would remove the one to roll back to.",
        example: "the active release is not confirmed yet",
        instead:
          "imagegen deploy shop --resume --yes\nimagegen-install confirm RELEASE  # or by hand, on the node")
    case .package:
      NodeManual(
        "ND048", "package-not-installed",
        finds: "A package or a repository of the release that apt cannot take.",
        why:
          "The release would lack its programs. The node keeps the active one, and the packages that it has got.",
        example: "apt cannot install ngnix: Unable to locate package ngnix", instead: "packages: [nginx]")
    case .oneWay:
      NodeManual(
        "ND049", "rollback-past-one-way-task",
        finds: """
          A rollback to a release from before a task with `one-way: true` has run, a release that brings the program \
          from before it back, or a restart of a unit that is held for that reason.
          """,
        why:
          "Data is not rolled back, and the earlier program may not understand what the task has made of it.",
        example: "task app.migrate has run since release 0.1.0", instead: "fix the program, and deploy that",
        skipWhen: "The earlier release works with today's data, or you have restored a backup.")
    case .unfitSecret:
      NodeManual(
        "ND050", "secret-does-not-fit",
        finds:
          "A secret that cannot stand where a file has {secret-value: …}, such as one with a line break in `text`.",
        why: "The rest of the secret would become a setting of its own.",
        example: "/etc/imagegen/secrets/token contains a line break",
        instead: "printf %s TOKEN | imagegen secrets set token")
    case .formerKey:
      NodeManual(
        "ND051", "rollback-admits-former-key",
        finds:
          "A rollback, a downgrade or an outdated checkout that admits an ssh key which was removed since.",
        why: "Whoever has left, or has the lost laptop, could log in again.",
        example: "release 0.1.0 admits a key as operator",
        instead: "revert the other changes, and deploy that",
        skipWhen: "The key was removed by mistake.")
    case .firstKey:
      NodeManual(
        "ND052", "listed-key-gains-access",
        finds:
          "An ssh key of the profile that cannot log in yet, on a node whose release imagegen 0.1.0 built.",
        why: """
          That version did not apply `authorized-keys` to running nodes, so the profile may still list a key that an \
          operator has removed from the node by hand. This release would let it in.
          """,
        example: "access: {authorized-keys: [ssh-ed25519 AAAA… lost@laptop, ssh-ed25519 AAAA… you@laptop]}",
        instead: "access: {authorized-keys: [ssh-ed25519 AAAA… you@laptop]}",
        skipWhen: "Every key that the refusal names may log in.")
    case .foreignData:
      NodeManual(
        "ND063", "data-would-change-owner",
        finds:
          "A directory with data that imagegen did not create, and that the release would give another owner or mode.",
        why: """
          systemd gives a state directory, with all that is in it, to the user of the service. The program that has used \
          the data so far is then locked out, and no rollback gives the files their owners back.
          """,
        example: "state: {data: {path: postgresql}}",
        instead: "user: postgres\nwrites: [/var/lib/postgresql]",
        skipWhen: "The data is meant for this service, and nothing else uses it.")
    case .lackingData:
      NodeManual(
        "ND065", "data-not-restored",
        finds: "A release with a `restore` task, on a node that lacks the data which that task keeps.",
        why: "The services would go live without their data, and their next backup would become the latest.",
        example: "imagegen deploy web1  # on a new server",
        instead: "imagegen deploy web1 --restore\nimagegen deploy web1 --start-empty  # on the first day")
    case .managedByNixOS:
      NodeManual(
        "ND067", "installed-by-nixos",
        finds: "An `install` or `stage` of a bundle whose files NixOS already provides from the Nix store.",
        why: """
          The units would still run the programs in the Nix store, and the next boot would restore NixOS's links. \
          The bundle of a NixOS node is for `imagegen-install verify` and `check`.
          """,
        example: "imagegen-install install node01-0.1.0.tar  # on NixOS",
        instead: "imagegen deploy node01")
    case .occupiedData:
      NodeManual(
        "ND066", "restore-would-be-skipped",
        finds:
          "A `--restore` on a node without a release, which has files or a running database in the backup's place.",
        why: """
          A restore overwrites nothing. A package that was installed by hand brings an empty database, and the \
          service would go live with that one.
          """,
        example: "imagegen deploy web1 --restore  # after apt-get install mariadb-server",
        instead: "imagegen deploy web1 --restore --set-aside /var/lib/mysql",
        skipWhen:
          "The files are the service's real data, as on a disk that you have moved from the old server.")
    case .cutOffListener:
      NodeManual(
        "ND068", "listener-cut-off",
        finds: "A program that listens on a port which `firewall: closed` is about to close.",
        why:
          "No service declares the port, so its callers would lose the connection without anyone noticing.",
        example: "firewall: closed  # while Alertmanager listens on port 9094",
        instead: "ports: {gossip: {tcp: 9094, from: [peers]}}  # in its service",
        skipWhen: "Nobody else has to reach the program.")
    case .unfitAccount:
      NodeManual(
        "ND069", "account-not-for-user",
        finds:
          "An entry of `access.users` for a system account, an account with sudo, or a user ID that does not fit.",
        why: "The person would get rights or files that the profile does not give them.",
        example:
          "access: {users: {debian: {keys: [ssh-ed25519 …]}}}  # the cloud image's account, which has sudo",
        instead: "access: {users: {editor: {keys: [ssh-ed25519 …]}}}")
    case .droppedPort:
      NodeManual(
        "ND064", "dropped-port-still-listens",
        finds: "A service that still listens on a private port that the release no longer names.",
        why: """
          The firewall closes only the ports that a release names, so everyone could connect. The node checks this after \
          the switch, and rolls back.
          """,
        example: "ports: {}  # was {admin: {tcp: 1884, from: [peers]}}",
        instead: "ports: {admin: {tcp: 1884, from: [clients]}}  # if everyone may connect")
    }
  }
}
