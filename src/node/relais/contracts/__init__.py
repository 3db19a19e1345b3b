"""The types of settings and answers. Generated from src/contracts/."""
