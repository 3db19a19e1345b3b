<?php
require __DIR__ . '/shop.php';
$count = query('SELECT COUNT(*) FROM orders')->fetchColumn();
echo heading('Shop');
?>
<form method="post" action="/orders.php">
  <select name="item" aria-label="Item">
    <?php foreach (ITEMS as $item => $title) : ?><option value="<?= $item ?>"><?= $title ?></option><?php endforeach ?>
  </select>
  <input name="name" placeholder="Your name" maxlength="100" required>
  <button>Order</button>
</form>
<form method="post" action="/uploads.php" enctype="multipart/form-data">
  <input type="file" name="picture" aria-label="A picture for your mug" accept=".png,.jpg" required>
  <button>Upload</button>
</form>
<p><a href="/orders.php"><?= $count ?> orders</a> so far. This page comes from <?= htmlspecialchars(gethostname()) ?>.</p>
