service: shop
program:
  server: {source: shop, executable: start}
command: [{program: server}]
user: shop
state: {data: {path: shop}}
sandbox: {preset: application}
tasks:
  report: {schedule: "03:00", script: report --daily}
