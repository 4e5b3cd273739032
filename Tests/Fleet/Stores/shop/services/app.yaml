service: app
program: {main: {path: /bin/sleep}}
command: [{program: main}, infinity]
credentials:
  admin: {secret: admin}
  data-key: {secret: data-key}
  token: {secret: token}
  tls: {certificate: cluster, usage: [server]}
