# Only its own configuration says that its data is on the data disk.
service: cache
packages: [redis-server]
existing-unit: redis-server
user: redis
ports: {redis: {tcp: 6379, from: [clients]}}
start: {timeout: 20min}
files:
  config:
    path: /etc/redis/redis.conf
    text: |
      bind 192.168.100.11
      protected-mode no
      hz 1
      dir /var/lib/redis
