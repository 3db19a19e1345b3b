"""A stack behind a site follows the address of that site."""
