<?php
echo 'Courses';
