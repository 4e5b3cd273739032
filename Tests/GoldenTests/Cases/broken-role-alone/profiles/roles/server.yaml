role: server
services: store web
