role: server
services: [store, web, backup]
