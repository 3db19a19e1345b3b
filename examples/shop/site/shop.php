<?php
// The shop's goods and its database: MariaDB on localhost, as on a single machine.
const ITEMS = ['tea' => 'Tea', 'coffee' => 'Coffee', 'cocoa' => 'Cocoa'];

/** Runs a statement. The first one creates the table. */
function query(string $sql, array $values = []): PDOStatement
{
    $db = new PDO('mysql:host=localhost;dbname=shop;charset=utf8mb4', getenv('USER'), '');
    $statement = $db->prepare($sql);
    try {
        $statement->execute($values);
    } catch (PDOException $error) {
        if ($error->getCode() !== '42S02') {
            throw $error;
        }
        $db->exec('CREATE TABLE IF NOT EXISTS orders (
            id INT AUTO_INCREMENT PRIMARY KEY, at TIMESTAMP DEFAULT CURRENT_TIMESTAMP, item VARCHAR(20), name VARCHAR(100))');
        $statement->execute($values);
    }
    return $statement;
}

function heading(string $title): string
{
    return "<!doctype html>\n<html lang=\"en\">\n<meta charset=\"utf-8\">\n<title>$title</title>\n<h1>$title</h1>\n";
}
