service: mailer
program: {sh: {path: /bin/sh}}
command: [{program: sh}, -c, sleep infinity]
requires: [shop]
