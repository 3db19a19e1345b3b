"""Keeps copied folders whole through power cuts and restored machines. See docs/uploads.md."""
