services:
  app:
    image: localhost/empty:1
    user: "1500"
    command: python3 -m http.server --directory /files 8080
    ports: ["8080:8080"]
    volumes: ["/usr:/usr:ro", "files:/files"]
  cache: { image: "valkey/valkey:8" }
  db:
    image: mariadb:11
    environment: { MARIADB_DATABASE: notes, MARIADB_USER: notes, MARIADB_PASSWORD: secret }
volumes: { files: }
