/** A regular expression for the names of SQLite's files, which no web server gives to visitors. */
export const databaseFiles = String.raw`\.(db3?|sqlite3?)(-wal|-shm|-journal|~|[._-](bak|backup|copy|old|orig|save|tmp|[0-9][0-9_-]*))?$`;
