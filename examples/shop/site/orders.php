<?php
// Accepts an order, or lists all orders. A real shop would show the list only to its owner.
require __DIR__ . '/shop.php';

if ($_SERVER['REQUEST_METHOD'] === 'POST') {
    [$item, $name] = [$_POST['item'] ?? '', $_POST['name'] ?? ''];
    if (!is_string($item) || !isset(ITEMS[$item]) || !is_string($name) || preg_match('/^.{1,100}$/Du', $name) !== 1) {
        http_response_code(400);
        exit("Choose an item, and enter a name of at most 100 characters.\n");
    }
    query('INSERT INTO orders (item, name) VALUES (?, ?)', [$item, $name]);
    // The visitor gets the confirmation only after the database has the order.
    exit(heading('Thank you') . "<p>Your order is confirmed. <a href=\"/\">Back to the shop</a></p>\n");
}

$orders = query('SELECT id, at, item, name FROM orders ORDER BY id DESC');
echo heading('Orders'), "<table>\n";
foreach ($orders->fetchAll(PDO::FETCH_NUM) as $order) {
    echo '<tr><td>', implode('<td>', array_map('htmlspecialchars', $order)), "\n";
}
echo "</table>\n";
