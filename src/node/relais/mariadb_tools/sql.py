"""Pieces of SQL."""

# InnoDB refuses some options of the other engines.
TO_INNODB = "ENGINE=InnoDB, ROW_FORMAT=DYNAMIC, TRANSACTIONAL=DEFAULT, PAGE_CHECKSUM=DEFAULT, KEY_BLOCK_SIZE=0"


def quoted(*names: str) -> str:
    """`shop`, or `shop`.`orders`."""
    return ".".join("`" + name.replace("`", "``") + "`" for name in names)
