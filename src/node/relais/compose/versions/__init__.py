"""A new version of a stack: its checks, its migration, its trial, and a deploy without a pause."""
