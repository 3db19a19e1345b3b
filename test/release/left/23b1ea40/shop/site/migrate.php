<?php
(new SQLite3('/var/www/uploads/guests.db'))->exec('CREATE TABLE IF NOT EXISTS guests (name); INSERT INTO guests VALUES (\'Ada\')');
// The second version.
