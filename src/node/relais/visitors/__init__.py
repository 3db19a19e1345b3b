"""Counts what the visitors of this node get, and tells the web server when a queue is full.

service.py has the loop. logs.py reads the web server's log, counts.py adds it up, and history.py keeps a week of it.
look_back.py keeps the slowest paths of each minute.
watches.py looks at the queues of PHP and other programs, with sockets.py and programs.py. queues.py has the rule.
"""
