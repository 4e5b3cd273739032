service: notes
existing-unit: notes.service
writes: [/srv/notes]
health: {steady: 0s}
