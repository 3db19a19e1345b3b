"""A spare follows the changes that people make on the node that serves. See docs/decisions/same-server.md

state.py     what a node has, as a value for each key
decide.py    which changes the spare takes, by what both had when they last met
take.py      makes them there, and goes back if its pages stop working
packages.py  the part of that for packages
jobs.py      lets a new cron job or timer run on one node only
logins.py    the rules of sshd for other accounts than the admins'
pages.py     asks those pages
exchange.py  the two programs, and what they tell each other
"""
