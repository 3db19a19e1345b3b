services:
  app:
    image: localhost/notes:1
    user: "1000"
    ports: ["80:8080"]
    environment:
      DATABASE_URL: postgresql://notes:${PASSWORD:-change-me}@db/notes
    volumes: [uploads:/uploads]
    depends_on: [db]
    restart: always
  db:
    image: postgres:17
    environment: { POSTGRES_USER: notes, POSTGRES_PASSWORD: "${PASSWORD:-change-me}" }
    volumes: [db:/var/lib/postgresql/data]
volumes: { uploads: , db: }
