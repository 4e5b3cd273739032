role: server
services: [store, web, daemon]
