service: twice
state: {data: 1GiB}
tasks:
  first: {when: restore, script: "true"}
  second: {when: restore, script: "true"}
