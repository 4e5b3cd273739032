service: web
container: {from: nginx}
