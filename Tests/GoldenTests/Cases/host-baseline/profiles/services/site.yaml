service: site
files:
  site: {path: /etc/site, absent: true}
  page: {path: /etc/site/page, text: hello}
