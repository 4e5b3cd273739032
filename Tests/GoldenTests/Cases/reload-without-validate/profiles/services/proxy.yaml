service: proxy
existing-unit: nginx
reload: true
files: {site: {path: /etc/nginx/conf.d/site.conf, text: "server {}"}}
