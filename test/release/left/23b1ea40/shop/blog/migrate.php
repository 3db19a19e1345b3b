<?php
exit(1);
