"""Made by relais: parts of the program `offsite`, which sends backups to the store. See docs/backups.md"""
