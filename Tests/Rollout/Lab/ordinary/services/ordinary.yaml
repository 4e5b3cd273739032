service: ordinary
description: A program that was not written for a sandbox
program: {python: {path: /usr/bin/python3}}
command: [{program: python}, {file: script}]
user: ordinary
sandbox: {preset: application}
writes: [/srv/ordinary, /var/backups]
working-directory: /srv/ordinary/jobs
state: {data: 1MiB}
environment: {lower_case: taken}
ports: {api: {tcp: 8000, from: [local]}}
health: {ready: {tcp: api}}
files:
  inside: {path: /var/lib/ordinary/readme, text: installed}
  script:
    text: |
      import ctypes, mmap, os, signal, socket, sys, time
      mmap.mmap(-1, 4096, prot=mmap.PROT_WRITE | mmap.PROT_EXEC)
      os.setuid(os.getuid())
      assert open("/proc/stat").read() and open("/proc/1/mountinfo").read()
      assert ctypes.CDLL(None).adjtimex(ctypes.create_string_buffer(512)) >= 0
      assert os.environ["lower_case"] == "taken" and open("/var/lib/ordinary/readme").read().strip() == "installed"

      def end(name, seconds):
          time.sleep(seconds)
          print(name, file=open("ended", "a"), flush=True)
          sys.exit()

      if os.fork() == 0:
          signal.signal(signal.SIGTERM, lambda *_: end("worker", 0))
      else:
          signal.signal(signal.SIGTERM, lambda *_: end("main", 1))
          listener = socket.create_server(("127.0.0.1", 8000))
      signal.pause()
