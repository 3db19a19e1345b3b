"""Takes a stack over from Docker, or hands it to Docker Compose, with its data."""
