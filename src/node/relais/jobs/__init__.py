"""Helps the agent of `jobs:`, which is src/subjects/jobs/jobs.pl."""
