node: node01
roles: [a, "b", 'c']
addresses: {lan: 192.168.100.11}
disk:
  volumes:
    - root: 80GiB
      data:
    -
# é😀
motd: |
  one
    two

last: >-
  x
? explicit
: value
