x-program: &program
  image: ${IMAGE:-localhost/notes:1}
  restart: unless-stopped
  environment:
    DATABASE_URL: postgresql://notes:${PASSWORD:-change-me}@db/notes
    REDIS_URL: redis://redis:6379
services:
  front:
    <<: *program
    command: front http://app:8080
    ports: ["80:8080"]
    depends_on: { app: { condition: service_healthy } }
  app:
    <<: *program
    volumes: [uploads:/uploads, cache:/cache]
    depends_on: [db, redis]
    healthcheck: { test: [CMD, /usr/bin/python3, -Sc, "import socket; socket.create_connection(('localhost', 8080))"] }
  worker:
    <<: *program
    command: [worker]
    depends_on: [app]
  db:
    image: postgres:17
    environment: { POSTGRES_USER: notes, POSTGRES_PASSWORD: "${PASSWORD:-change-me}" }
    volumes: [db:/var/lib/postgresql/data]
  redis:
    image: redis:7
volumes: { uploads: , cache: , db: }
