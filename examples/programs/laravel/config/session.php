<?php
return [
    'driver' => env('SESSION_DRIVER'),
    'files' => storage_path('framework/sessions'),
    ...['cookie' => 'session', 'lifetime' => 120, 'lottery' => [2, 100], 'expire_on_close' => false],
    ...['path' => '/', 'domain' => null, 'secure' => null],
];
