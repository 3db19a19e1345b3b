<?php
// As Moodle does, it keeps files and sessions in a folder outside of its pages.
$dataroot = '/srv/moodledata';
is_dir("$dataroot/sessions") || mkdir("$dataroot/sessions");
session_save_path("$dataroot/sessions");
session_start();
